using Microsoft.AspNetCore.Http.Features;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Http1;

/// <summary>Passes the trailers of a response on. Kestrel sends none over HTTP/1.1, but leaves the framing to a
/// handler that sets Transfer-Encoding itself.</summary>
static class Trailers
{
    /// <summary>Sends the head, so that no error can replace a response that has this framing.</summary>
    public static async Task BeginAsync(HttpResponse response, CancellationToken cancel)
    {
        var isChunked = HttpProtocol.IsHttp11(response.HttpContext.Request.Protocol);
        response.ContentLength = null;
        if (isChunked)
            response.Headers.TransferEncoding = "chunked";
        await response.Body.FlushAsync(cancel);
        if (isChunked)
            response.Body = new OutgoingBody(response.Body, isChunked);
    }

    public static async Task EndAsync(HttpResponse response, HttpResponseMessage source, CancellationToken cancel)
    {
        var fields =
            from field in source.TrailingHeaders.NonValidated
            let name = field.Key.ToLowerInvariant()
            where name != "set-cookie" && !ProxyHeaders.IsOfNode(name) && !HeaderRules.IsHopByHop(name)
            from value in field.Value
            where HeaderRules.IsValue(value)
            select (Name: field.Key, Value: value);
        if (response.Body is OutgoingBody chunks)
            await chunks.EndAsync(cancel, string.Concat(fields.Select(static one => $"{one.Name}: {one.Value}\r\n")));
        else if (response.HttpContext.Features.Get<IHttpResponseTrailersFeature>()?.Trailers
            is { IsReadOnly: false } target)
        {
            foreach (var (name, value) in fields)
                target.Append(name, value);
        }
    }
}

using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Gateways.Http1;

/// <summary>Makes YARP pass on the beginning and the end of a response as soon as an <see cref="Http1Client"/> has
/// them. By default, the head waits for the body, and the end for the end of the request. It also passes on
/// <see cref="Upgrades"/> and <see cref="Trailers"/>.</summary>
class StreamingTransformer : HttpTransformer
{
    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix,
        CancellationToken cancellationToken)
    {
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        Upgrades.Copy(httpContext, proxyRequest.Headers);
    }

    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        var hasResponse = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (proxyResponse is { IsSuccessStatusCode: true } && Upgrades.IsOverHttp2(httpContext))
            httpContext.Response.StatusCode = StatusCodes.Status400BadRequest;
        if (proxyResponse?.Content is not ResponseContent content)
            return hasResponse;
        OnHead(httpContext, content);
        if (content.HasTrailers)
            await Trailers.BeginAsync(httpContext.Response, cancellationToken);
        else if (content.IsDelayed)
            await httpContext.Response.Body.FlushAsync(cancellationToken);
        return hasResponse;
    }

    public override async ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken)
    {
        if (proxyResponse.Content is ResponseContent { HasTrailers: true })
            await Trailers.EndAsync(httpContext.Response, proxyResponse, cancellationToken);
        if (proxyResponse is { Content: ResponseContent, RequestMessage.Content: not null })
            await httpContext.Response.CompleteAsync();
    }

    /// <summary>Is called when the response has its headers, before they are sent.</summary>
    protected virtual void OnHead(HttpContext http, ResponseContent content)
    {
    }
}

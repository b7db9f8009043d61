using Yarp.ReverseProxy.Forwarder;

namespace QuilActors.Gateways.Http1;

/// <summary>Makes YARP pass on the beginning and the end of a response as soon as an <see cref="Http1Client"/> has
/// them. By default, the head waits for the body, and the end for the end of the request.</summary>
class StreamingTransformer : HttpTransformer
{
    public override async ValueTask<bool> TransformResponseAsync(
        HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
    {
        var hasResponse = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
        if (proxyResponse?.Content is ResponseContent { IsDelayed: true })
            await httpContext.Response.Body.FlushAsync(cancellationToken);
        return hasResponse;
    }

    public override ValueTask TransformResponseTrailersAsync(
        HttpContext httpContext, HttpResponseMessage proxyResponse, CancellationToken cancellationToken)
        => proxyResponse is { Content: ResponseContent, RequestMessage.Content: not null }
            ? new(httpContext.Response.CompleteAsync()) : default;
}

using QuilActors.Hocon;

namespace QuilActors.Host.Settings;

enum TracingProtocol
{
    Http,
    Grpc,
}

/// <summary>The settings of <c>quil.tracing</c>.</summary>
/// <param name="Endpoint">The URL to which spans are posted.</param>
sealed record TracingSettings(Uri Endpoint, TracingProtocol Protocol, double SampleRatio)
{
    const string HttpPath = "/v1/traces";

    /// <summary>Null while tracing is off.</summary>
    public static TracingSettings? Read(HoconReader c)
    {
        var (endpoint, protocol) = (c.TextOrNull("endpoint")?.Trim(), c.OneOf<TracingProtocol>("protocol"));
        var ratio = c.Number("sample-ratio", atLeast: 0, atMost: 1);
        c.Done();
        if (endpoint is null)
            return null;
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            c.Reject("must be the URL of an OTLP collector, such as \"http://localhost:4318\"", "endpoint");
        else if (url.UserInfo.Length > 0)
            c.Reject("must not contain credentials; put them in OTEL_EXPORTER_OTLP_HEADERS", "endpoint");
        else
            return new(protocol == TracingProtocol.Http ? WithHttpPath(url) : url, protocol, ratio);
        return null;
    }

    static Uri WithHttpPath(Uri url)
    {
        var path = url.AbsolutePath.TrimEnd('/');
        return new UriBuilder(url) { Path = path.EndsWith(HttpPath, StringComparison.Ordinal) ? path : path + HttpPath }
            .Uri;
    }
}

using QuilActors.Hocon;

namespace QuilActors.Host.Settings;

enum OtlpProtocol
{
    Http,
    Grpc,
}

/// <summary>Where an OpenTelemetry collector takes one signal.</summary>
/// <param name="Endpoint">The URL to which it is posted.</param>
sealed record OtlpCollector(Uri Endpoint, OtlpProtocol Protocol)
{
    /// <summary>Without a query, which may hold a key.</summary>
    public string Address => Endpoint.GetLeftPart(UriPartial.Path);

    /// <param name="signal"><c>traces</c> or <c>logs</c>.</param>
    /// <returns>Null if the section names none.</returns>
    public static OtlpCollector? Read(HoconReader c, string signal)
    {
        var (endpoint, protocol) = (c.TextOrNull("endpoint")?.Trim(), c.OneOf<OtlpProtocol>("protocol"));
        if (endpoint is null)
            return null;
        if (!Uri.TryCreate(endpoint, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            c.Reject("must be the URL of an OTLP collector, such as \"http://localhost:4318\"", "endpoint");
        else if (url.UserInfo.Length > 0)
            c.Reject("must not contain credentials; put them in OTEL_EXPORTER_OTLP_HEADERS", "endpoint");
        else
            return new(protocol == OtlpProtocol.Http ? WithEnd(url, $"/v1/{signal}") : url, protocol);
        return null;
    }

    static Uri WithEnd(Uri url, string end)
    {
        var path = url.AbsolutePath.TrimEnd('/');
        return new UriBuilder(url) { Path = path.EndsWith(end, StringComparison.Ordinal) ? path : path + end }.Uri;
    }
}

/// <summary>The settings of <c>quil.tracing</c>.</summary>
sealed record TracingSettings(OtlpCollector Collector, double SampleRatio)
{
    /// <summary>Null while tracing is off.</summary>
    public static TracingSettings? Read(HoconReader c)
    {
        var (collector, ratio) = (OtlpCollector.Read(c, "traces"), c.Number("sample-ratio", atLeast: 0, atMost: 1));
        c.Done();
        return collector is null ? null : new(collector, ratio);
    }
}

/// <summary>The settings of <c>quil.logs</c>.</summary>
sealed record LogSettings(bool HasRequests = true, OtlpCollector? Collector = null)
{
    public static LogSettings Read(HoconReader c)
    {
        var settings = new LogSettings(c.Bool("requests"), OtlpCollector.Read(c, "logs"));
        c.Done();
        return settings;
    }
}

using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.Http;

/// <summary>A request to any of the AWS-compatible APIs, with its decoded query.</summary>
record AwsRequest(HttpContext Http, SignedRequest Signed, IReadOnlyDictionary<string, string> Query)
{
    public string Method => Http.Request.Method;

    /// <summary>Scheme and host for URLs in responses. Behind a TLS-terminating proxy they must point to the
    /// proxy.</summary>
    public string Origin
        => $"{(Signed.Header("x-forwarded-proto") == "https" ? "https" : "http")}://{Http.Request.Host}";

    /// <summary>The client is gone, or has waited too long.</summary>
    public CancellationToken Aborted { get; init; } = Http.RequestAborted;

    /// <summary>The decoded parameters; null if they are not UTF-8. For a repeated name the first value counts, and
    /// <paramref name="twice"/> is called.</summary>
    public static Dictionary<string, string>? ReadQuery(string query, Action<string>? twice = null)
    {
        var items = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var item in query.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            var equals = item.IndexOf('=', StringComparison.Ordinal);
            var (name, value) = equals < 0 ? (item, "") : (item[..equals], item[(equals + 1)..]);
            if (!PercentEncoding.TryDecode(name.Replace('+', ' '), out var key)
                || !PercentEncoding.TryDecode(value.Replace('+', ' '), out var text))
                return null;
            if (!items.TryAdd(key, text))
                twice?.Invoke(key);
        }
        return items;
    }
}

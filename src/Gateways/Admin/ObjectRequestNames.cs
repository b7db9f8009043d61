using Microsoft.AspNetCore.Http.Features;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.Admin;

/// <summary>Extracts the bucket and object key from a request. The query string carries any name unchanged. In a path,
/// clients, proxies and Kestrel normalise dot segments, which can select another object or even another route. A path
/// that still has dot segments is therefore refused as ambiguous.</summary>
static class ObjectRequestNames
{
    const string ObjectPrefix = "/api/v1/objects/";

    /// <exception cref="AdminException">The name is missing or ambiguous.</exception>
    public static string Bucket(HttpContext http)
    {
        var inPath = http.Request.RouteValues[BucketRoutes.Bucket.Name]?.ToString();
        if (inPath is not null)
            RequireNoDots(PathOf(http));
        return inPath ?? Item(http, BucketRoutes.Name);
    }

    /// <exception cref="AdminException">The name is missing or ambiguous.</exception>
    public static (string Bucket, string Key) Object(HttpContext http)
    {
        if (!http.Request.RouteValues.ContainsKey(ObjectRoutes.Target.Name))
            return (Item(http, ObjectRoutes.Bucket), Item(http, ObjectRoutes.Key));
        // Use the raw target: the decoded path does not distinguish %2F from %252F.
        var path = PathOf(http);
        RequireNoDots(path);
        var start = path.IndexOf(ObjectPrefix, StringComparison.Ordinal);
        if (start >= 0 && PercentEncoding.TryDecode(path[(start + ObjectPrefix.Length)..], out var decoded)
            && decoded.IndexOf('/', StringComparison.Ordinal) is var slash and > 0 && slash + 1 < decoded.Length)
            return (decoded[..slash], decoded[(slash + 1)..]);
        throw AdminException.BadRequest("the path must be /api/v1/objects/{bucket}/{key} in UTF-8");
    }

    static string PathOf(HttpContext http)
    {
        var target = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget;
        var mark = target.IndexOf('?', StringComparison.Ordinal);
        return mark < 0 ? target : target[..mark];
    }

    static void RequireNoDots(string path)
    {
        if (path.Split('/').Any(static segment
            => segment.Replace("%2e", ".", StringComparison.OrdinalIgnoreCase) is "." or ".."))
            throw new AdminException(400, AdminErrors.BadRequest, "a path with a '.' or '..' segment is ambiguous",
                "name the object in the query: /api/v1/object?bucket=..&key=..");
    }

    /// <summary>Decodes a query parameter strictly. Request.Query would replace invalid UTF-8.</summary>
    static string Item(HttpContext http, RouteParameter parameter)
    {
        var (name, start) = (parameter.Name, parameter.Name + "=");
        var item = (http.Request.QueryString.Value ?? "").TrimStart('?').Split('&')
            .FirstOrDefault(item => item.StartsWith(start, StringComparison.Ordinal));
        return item is not null && PercentEncoding.TryDecode(item[start.Length..].Replace('+', ' '), out var value)
            && value.Length > 0
            ? value
            : throw AdminException.BadRequest($"the query parameter '{name}' is required and must be valid UTF-8");
    }
}

using System.Globalization;
using System.Text;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

/// <summary>CORS: bucket configuration, preflight requests and response headers.</summary>
sealed class S3Cors(FilesClient files)
{
    const string AskedMethod = "access-control-request-method";
    const string AskedHeaders = "access-control-request-headers";

    public async Task GetAsync(S3Request request)
        => await S3Xml.SendAsync(request.Http, CorsRules.Write(await RulesAsync(request)
            ?? throw new S3Exception(new S3Error(
                "NoSuchCORSConfiguration", 404, "no CORS rules are set for the bucket"))));

    public async Task PutAsync(S3Request request, Authenticated signed)
    {
        using var body = S3Writes.OpenBody(request, signed);
        var rules = CorsRules.Write(CorsRules.Read(await S3Xml.ReadAsync(body, request.Aborted)));
        await files.AskAsync(
            new SetBucket(request.Bucket, BucketSetting.Cors, Encoding.UTF8.GetString(rules)), request.Aborted);
    }

    public async Task DeleteAsync(S3Request request)
    {
        await files.AskAsync(new SetBucket(request.Bucket, BucketSetting.Cors, null), request.Aborted);
        request.Http.Response.StatusCode = 204;
    }

    /// <summary>Answers a preflight request, which is never signed.</summary>
    public async Task PreflightAsync(S3Request request)
    {
        var (origin, method) = (request.Signed.Header("origin"), request.Signed.Header(AskedMethod));
        if (origin.Length == 0 || method.Length == 0)
            throw new S3Exception(new S3Error(
                "BadRequest", 400, "the headers Origin and Access-Control-Request-Method are needed"));
        var asked = request.Signed.Header(AskedHeaders)
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if ((await RulesAsync(request))?.FirstOrDefault(rule => rule.Allows(origin, method, asked)) is not { } rule)
            throw new S3Exception(new S3Error(
                "AccessForbidden", 403, "no CORS rule of the bucket allows this request"));
        Allow(request.Http.Response, rule, origin);
        if (asked.Length > 0)
            request.Http.Response.Headers.AccessControlAllowHeaders = string.Join(", ", asked);
    }

    /// <summary>Whether it is a bucket request with an Origin header.</summary>
    public static bool IsOfPage(S3Request request)
        => request.Signed.Header("origin").Length > 0 && request.Bucket.Length > 0;

    /// <summary>Adds the CORS headers of a matching rule to the response, even if that is an error.</summary>
    public async Task AllowAsync(S3Request request)
    {
        if (!IsOfPage(request))
            return;
        var origin = request.Signed.Header("origin");
        try
        {
            if ((await RulesAsync(request))?.FirstOrDefault(rule => rule.Allows(origin, request.Method, []))
                is { } rule)
                Allow(request.Http.Response, rule, origin);
        }
        catch (FilesException)
        {
            // The operation itself will say what is wrong.
        }
    }

    static void Allow(HttpResponse response, CorsRule rule, string origin)
    {
        var isAny = rule.Origins.Contains("*");
        response.Headers.AccessControlAllowOrigin = isAny ? "*" : origin;
        if (!isAny)
            response.Headers.AccessControlAllowCredentials = "true";
        response.Headers.AccessControlAllowMethods = string.Join(", ", rule.Methods);
        if (rule.Exposed.Count > 0)
            response.Headers.AccessControlExposeHeaders = string.Join(", ", rule.Exposed);
        if (rule.MaxAgeSeconds is { } seconds)
            response.Headers.AccessControlMaxAge = seconds.ToString(CultureInfo.InvariantCulture);
        response.Headers.Vary = "Origin, Access-Control-Request-Headers, Access-Control-Request-Method";
    }

    async Task<IReadOnlyList<CorsRule>?> RulesAsync(S3Request request)
        => (await files.AskAsync(new HeadBucket(request.Bucket), request.Aborted)).Cors is { } stored
            ? CorsRules.Read(stored)
            : null;
}

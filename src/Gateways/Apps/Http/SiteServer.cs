using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Responds with static files, with conditions and ranges as in S3.</summary>
sealed class SiteServer(ISiteFiles files)
{
    /// <returns>False if the site has no file for the request.</returns>
    public async Task<bool> TryServeAsync(HttpContext http, DeployedApp app, string path)
    {
        if (http.Request.Method is not ("GET" or "HEAD"))
        {
            throw new AppHttpError(405, "MethodNotAllowed", "a static site accepts only GET and HEAD")
            {
                Header = ("Allow", "GET, HEAD"),
            };
        }
        foreach (var (name, needsSlash) in SitePaths.Candidates(path, app.Manifest.Site?.Fallback))
        {
            if (await files.FindAsync(app, name, http.RequestAborted) is not { } file)
                continue;
            if (needsSlash)
                http.Response.Redirect($"{PercentEncoding.Encode(path, keepSlash: true)}/{QueryOf(http)}");
            else
                await ServeAsync(http, file);
            return true;
        }
        return false;
    }

    /// <returns>False if the site has no page for missing files.</returns>
    public async Task<bool> TryServeNotFoundAsync(HttpContext http, DeployedApp app)
    {
        if (await files.FindAsync(app, SitePaths.NotFoundPage, http.RequestAborted) is not { } page)
            return false;
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        WriteStoredHeaders(http.Response, page);
        await SendAsync(http, page, new ByteRange(0, page.Size));
        return true;
    }

    static string QueryOf(HttpContext http)
        => http.Request.QueryString.Value is { } query && S3Headers.CanCarry(query) ? query : "";

    static Task ServeAsync(HttpContext http, SiteFile file)
    {
        var (given, response) = (http.Request.Headers, http.Response);
        var conditions = new ReadConditions(name => given[name], file.ETag, file.Modified);
        var verdict = conditions.Check(ReadConditions.Plain);
        if (verdict == ReadVerdict.Fails)
            throw new AppHttpError(412, "PreconditionFailed", "a condition of the request does not hold");
        WriteStoredHeaders(response, file);
        response.Headers.ETag = S3Headers.Quote(file.ETag);
        response.Headers.AcceptRanges = "bytes";
        if (file.Modified is { } modified)
            response.Headers.LastModified = S3Headers.HttpTime(modified);
        if (verdict == ReadVerdict.NotModified)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }
        return conditions.AllowsRange && ByteRange.Read(given.Range.ToString(), file.Size) is { } range
            ? SendPartAsync(http, file, range)
            : SendAsync(http, file, new ByteRange(0, file.Size));
    }

    static void WriteStoredHeaders(HttpResponse response, SiteFile file)
    {
        // Browsers revalidate by default, so that a deploy takes effect at once.
        response.Headers.CacheControl = "no-cache";
        response.Headers.XContentTypeOptions = "nosniff";
        foreach (var (name, value) in file.Headers)
            response.Headers[name] = value;
    }

    static Task SendPartAsync(HttpContext http, SiteFile file, ByteRange range)
    {
        if (range.Length == 0)
        {
            throw new AppHttpError(416, "InvalidRange", "the file ends before the range")
            {
                Header = ("Content-Range", $"bytes */{file.Size}"),
            };
        }
        http.Response.StatusCode = StatusCodes.Status206PartialContent;
        http.Response.Headers.ContentRange = $"bytes {range.Start}-{range.Start + range.Length - 1}/{file.Size}";
        return SendAsync(http, file, range);
    }

    static Task SendAsync(HttpContext http, SiteFile file, ByteRange range)
    {
        (http.Response.ContentType, http.Response.ContentLength) = (file.ContentType, (long)range.Length);
        return http.Request.Method == "HEAD" || range.Length == 0 ? Task.CompletedTask : file.SendAsync(http, range);
    }
}

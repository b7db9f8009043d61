using QuilActors.Gateways.S3;
using QuilActors.Gateways.SigV4;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Responds with static files, with compression, and with conditions and ranges as in S3.</summary>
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
        foreach (var candidate in SitePaths.Candidates(path))
        {
            if (await TryServeAsync(http, app, candidate))
                return true;
        }
        if (app.EarlierSites.Count > 0 && SitePaths.FileOf(path) is { } name && SitePaths.IsFingerprinted(name)
            && await files.FindEarlierAsync(app, name, http.RequestAborted) is { } asset)
        {
            await ServeAsync(http, app, asset);
            return true;
        }
        var fallback = app.Manifest.Site?.Fallback?.TrimStart('/');
        // Code of the first runtime may rely on getting /login although login.html exists.
        var hasCleanUrls = fallback is not null || app.Manifest is not { Main: not null, HasFirstRuntime: true };
        if (hasCleanUrls && SitePaths.CleanUrl(path) is { } page && await TryServeAsync(http, app, page))
            return true;
        if (fallback is null)
            return false;
        http.Response.Headers.Vary = "Accept, Sec-Fetch-Dest";
        return (!MayBePage(fallback) || WantsPage(http.Request.Headers, path))
            && await TryServeAsync(http, app, new SiteCandidate(fallback));
    }

    /// <returns>False if the site has no page for missing files.</returns>
    public async Task<bool> TryServeNotFoundAsync(HttpContext http, DeployedApp app)
    {
        if (await files.FindAsync(app, SitePaths.NotFoundPage, http.RequestAborted) is not { } page)
            return false;
        http.Response.StatusCode = StatusCodes.Status404NotFound;
        WriteStoredHeaders(http.Response, page);
        await SendAsync(http, page, new ByteRange(0, page.Size), Negotiate(http, app, page));
        return true;
    }

    /// <summary>Browsers ask for HTML when they navigate. They send Sec-Fetch-Dest only to secure origins, so a request
    /// for any type is otherwise judged by its extension.</summary>
    static bool WantsPage(IHeaderDictionary headers, string path)
    {
        var (accept, destination) = (headers.Accept.ToString(), headers["Sec-Fetch-Dest"].ToString());
        return accept.Contains("text/html", StringComparison.OrdinalIgnoreCase)
            || destination is "document" or "iframe" or "frame"
            || (destination.Length == 0 && accept is "" or ['*', ..] && MayBePage(path));
    }

    static bool MayBePage(string path) => ContentTypes.Of(path).Split(';')[0] is ContentTypes.Binary or "text/html";

    async Task<bool> TryServeAsync(HttpContext http, DeployedApp app, SiteCandidate candidate)
    {
        if (await files.FindAsync(app, candidate.File, http.RequestAborted) is not { } file)
            return false;
        if (candidate.Redirect is { } target)
            http.Response.Redirect(PercentEncoding.Encode(target, keepSlash: true) + QueryOf(http));
        else
            await ServeAsync(http, app, file);
        return true;
    }

    static string? Negotiate(HttpContext http, DeployedApp app, SiteFile file)
    {
        if (app.Manifest.Http.IsUncompressed == true || !ContentCoding.AppliesTo(file))
            return null;
        var headers = http.Response.Headers;
        headers.Vary = headers.Vary.Count == 0 ? "Accept-Encoding" : $"{headers.Vary},Accept-Encoding";
        return ContentCoding.Choose(http.Request.Headers);
    }

    static string QueryOf(HttpContext http)
        => http.Request.QueryString.Value is { } query && S3Headers.CanCarry(query) ? query : "";

    static Task ServeAsync(HttpContext http, DeployedApp app, SiteFile file)
    {
        var (given, response) = (http.Request.Headers, http.Response);
        var conditions = new ReadConditions(name => given[name], file.ETag, file.Modified);
        var range = conditions.AllowsRange ? ByteRange.Read(given.Range.ToString(), file.Size) : null;
        // Compressed bytes may differ between nodes, so they have a weak tag, and can serve neither of these.
        var coding = Negotiate(http, app, file) is var wanted && range is null && given.IfMatch.Count == 0
            ? wanted : null;
        var tag = coding is null ? file.ETag : $"{file.ETag}-{coding}";
        var verdict = new ReadConditions(name => given[name], tag, file.Modified).Check(ReadConditions.Plain);
        if (verdict == ReadVerdict.Fails)
            throw new AppHttpError(412, "PreconditionFailed", "a condition of the request does not hold");
        WriteStoredHeaders(response, file);
        response.Headers.ETag = (coding is null ? "" : "W/") + S3Headers.Quote(tag);
        if (coding is null)
            response.Headers.AcceptRanges = "bytes";
        if (file.Modified is { } modified)
            response.Headers.LastModified = S3Headers.HttpTime(modified);
        if (verdict == ReadVerdict.NotModified)
        {
            response.StatusCode = StatusCodes.Status304NotModified;
            return Task.CompletedTask;
        }
        return range is { } part ? SendPartAsync(http, file, part) : SendAsync(http, file, new(0, file.Size), coding);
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
        return SendAsync(http, file, range, coding: null);
    }

    static async Task SendAsync(HttpContext http, SiteFile file, ByteRange range, string? coding)
    {
        var (response, cancel) = (http.Response, http.RequestAborted);
        (response.ContentType, response.ContentLength) = (file.ContentType, coding is null ? (long)range.Length : null);
        if (coding is not null)
            response.Headers.ContentEncoding = coding;
        if (http.Request.Method == "HEAD" || range.Length == 0)
            return;
        if (await file.Cached(coding, cancel) is { } cached)
        {
            ReadOnlyMemory<byte> content = cached;
            content = coding is null ? content.Slice((int)range.Start, (int)range.Length) : content;
            response.ContentLength = content.Length;
            await ResponseBody.SendAsync(http, content);
        }
        else if (coding is null)
            await file.CopyAsync(new ResponseBody(http), range, cancel);
        else
            await ResponseBody.SendAsync(http, coding, output => file.CopyAsync(output, range, cancel));
    }
}

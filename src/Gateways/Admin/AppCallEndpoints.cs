using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Logs;
using QuilActors.Gateways.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Services;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that call an app and read its log. Both work without a quorum. A guest's output is only returned
/// inside JSON, so a browser never renders it under the dashboard's origin.</summary>
sealed class AppCallEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "app-call";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AppCallRoutes.ReadLog.Handle(context, LogsAsync),
        AppCallRoutes.Invoke.Handle(context, InvokeAsync),
    ];

    async Task<AppLogPageView> LogsAsync(HttpContext http, AppPlatform apps)
    {
        var name = AppRequests.Name(http);
        // After a start without a majority, only this node's replica of the table knows the app.
        var serial = apps.Client.Directory.Find(name)?.Serial
            ?? AppRows.Find((await AlertEndpoints.ReadAsync(context)).Table, name)?.Serial
            ?? (await AppRequests.FindAsync(context, http, apps)).Serial;
        var query = StoredLogEndpoints.QueryOf(http, name) with
        {
            CallId = http.OptionalText(AppCallRoutes.Call) is { } id ? CallRules.ParseId(id) : null,
            Service = http.OptionalText(AppProcessRoutes.Service),
        };
        var build = AdminCaller.Of(http).Build;
        if (build is not null)
            query = new(name) { Cursor = query.Cursor, Limit = query.Limit };
        var parts = build is null ? PartsOf(http.OptionalText(AppCallRoutes.Part), query) : null;
        var page = context.Actors.Logs is { } archive
            ? await new LogQueries(archive).ReadLinesAsync(serial, query, parts)
            : await apps.Client.ReadLogsAsync(query, http.RequestAborted);
        // A service of a failed deploy has lines, although the app does not have it.
        if (query is { Service: { } service, Cursor: null } && page is { Lines: [], HasMore: false })
            ServiceTargets.Require(service, ServiceTargets.SourcesOf(await AppRequests.FindAsync(context, http, apps)));
        return build is null ? AppViews.LogOf(page) : await ReleaseLinesAsync(apps, build, AppViews.LogOf(page), http);
    }

    /// <returns>Null for only the output.</returns>
    LogPart[]? PartsOf(string? name, AppLogQuery query)
    {
        var (parts, isOfOutput) = (LogParts.Named(name), (query.Service ?? query.CallId) is not null);
        if (!isOfOutput && context.Actors.Logs is { HasRequests: true })
            return parts;
        return parts.Contains(LogPart.Output) ? null : throw (isOfOutput
            ? new Refusal(Refusal.Invalid, "a request belongs to no service or call; search for its text with --grep")
            : TableTransaction.LevelTooLow(ChainLevel.Defaults, "the log of requests"));
    }

    /// <summary>A build reads only what the release command of its own version has printed.</summary>
    static async Task<AppLogPageView> ReleaseLinesAsync(
        AppPlatform apps, BuildClaim claim, AppLogPageView page, HttpContext http)
    {
        var builds = (await apps.Builds.DescribeAsync(claim.App, http.RequestAborted)).Builds;
        var version = builds.FirstOrDefault(one => one.Number == claim.Number)?.Version;
        var lines = page.Items.Where(line => version is not null && line.Version == version
            && line.Text.StartsWith($"[{AppProcess.ReleaseType}]", StringComparison.Ordinal));
        return page with { Items = [.. lines] };
    }

    async Task<AppInvocationView> InvokeAsync(HttpContext http, AppPlatform apps)
    {
        var app = await AppRequests.FindAsync(context, http, apps);
        if (app.IsDisabled)
            throw new Refusal("AppDisabled", $"the app {app.Name} is disabled");
        if (app.Manifest is { Main: null, Process: null })
            throw AdminException.BadRequest($"the app {app.Name} is a static site and has no code to call");
        var body = await ServiceGateway.ReadAsync(http.Request, http.RequestAborted);
        var isHttp = (http.OptionalText(AppCallRoutes.Path) ?? http.OptionalText(AppCallRoutes.Method)) is not null
            || app.Manifest.Process is not null || await ServesOnlyHttpAsync(apps, app, http.RequestAborted);
        var call = await apps.Client.InvokeAsync(isHttp ? HttpCall(http, apps, app, body) : JsonCall(app, body));
        return new AppInvocationView(call.CallId, app.Version, $"{call.Outcome}", call.Detail,
            call.IsOk && isHttp ? new GuestResponse(call.Output, isHead: false).Status : null,
            call.IsOk ? Encoding.UTF8.GetString(call.Output.Body.Span) : "", call.Result.Log,
            call.Duration.TotalSeconds, call.Result.FuelUsed, call.Result.MemoryBytes);
    }

    static async Task<bool> ServesOnlyHttpAsync(AppPlatform apps, DeployedApp app, CancellationToken cancel)
        => app.Manifest.IsWasm && (await apps.Runner.LoadAsync(app.Program, null, cancel)).Exports is { } exports
            && exports.Contains("fetch") && !exports.Contains("handler");

    static InvokeApp JsonCall(DeployedApp app, byte[] body) => body.Length == 0 || IsJson(body)
        ? new(app, GuestMessage.Of(new() { ["kind"] = "invoke" }, body.Length == 0 ? "{}"u8 : body))
        : throw AdminException.BadRequest("the payload must be JSON, such as {\"name\":\"Ada\"}");

    static InvokeApp HttpCall(HttpContext http, AppPlatform apps, DeployedApp app, byte[] body)
    {
        var method = http.OptionalText(AppCallRoutes.Method)?.ToUpperInvariant() ?? (body.Length == 0 ? "GET" : "POST");
        var origin = apps.UrlOf(app.Name) ?? $"http://{app.Name}.localhost";
        var path = http.OptionalText(AppCallRoutes.Path)?.TrimStart('/');
        if (!method.All(char.IsAsciiLetter) || !Uri.TryCreate($"{origin}/{path}", UriKind.Absolute, out var url))
            throw AdminException.BadRequest("the method and path must be like GET and /api?a=1");
        var headers = new JsonArray((JsonNode)new JsonArray("host", url.Authority));
        if (body.Length > 0)
            headers.Add((JsonNode)new JsonArray("content-type", IsJson(body) ? "application/json" : "text/plain"));
        JsonObject head = new() { ["kind"] = "http", ["method"] = method, ["url"] = url.AbsoluteUri };
        head["headers"] = headers;
        return new(app, GuestMessage.Of(head, body))
        {
            Label = $"{method} {url.AbsolutePath}",
            CheckOutput = static output => _ = new GuestResponse(output, isHead: false),
            StatusOf = static output => new GuestResponse(output, isHead: false).Status,
        };
    }

    static bool IsJson(byte[] body)
    {
        try
        {
            JsonDocument.Parse(body).Dispose();
            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}

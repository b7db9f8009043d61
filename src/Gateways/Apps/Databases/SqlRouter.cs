using System.Text.Json;
using QuilActors.Actors.Apps;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Http1;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>Takes SQL to a database's primary, as the proxy does with requests: it wakes the app, waits during a deploy
/// or failover, and repeats only what has not run.</summary>
sealed class SqlRouter(ProcessNetwork network, SqlSessions sessions)
{
    public const string Service = "sql";

    const int NotPrimary = StatusCodes.Status421MisdirectedRequest;

    /// <exception cref="Refusal">There is no primary.</exception>
    public async Task ServeAsync(HttpContext http, DeployedApp app, SqlRequest request)
    {
        var router = await network.RouterAsync();
        for (ProcessRoute? route = null; ;)
        {
            route = await router.RouteAsync(app, route, http.RequestAborted);
            using var local = route.Local;
            if (await (local is null ? TryForwardAsync(http, route.Member, app, request)
                : sessions.TryServeAsync(http, router, app, request)))
                return;
        }
    }

    public async Task ServeMemberAsync(HttpContext http)
    {
        var request = await JsonSerializer.DeserializeAsync(
            http.Request.Body, AppDatabaseJson.Default.SqlRequest, http.RequestAborted);
        if (http.Request.Path.Value?.Split('/') is not [_, var name, var serial]
            || network.Directory.Find(name) is not { } app || $"{app.Serial}" != serial
            || !await sessions.TryServeAsync(http, await network.RouterAsync(), app, request!))
            http.Response.StatusCode = NotPrimary;
    }

    async Task<bool> TryForwardAsync(HttpContext http, Bytes32 member, DeployedApp app, SqlRequest request)
    {
        var body = JsonSerializer.SerializeToUtf8Bytes(request, AppDatabaseJson.Default.SqlRequest);
        using var message = new HttpRequestMessage(HttpMethod.Post, $"http://member/{app.Name}/{app.Serial}")
        {
            Content = new ByteArrayContent(body) { Headers = { ContentLength = body.Length } },
        };
        try
        {
            using var response = await network.Members.SendAsync(
                member, Service, message, RoutedRequest.ResponseTimeout, http.RequestAborted);
            if ((int)response.StatusCode == NotPrimary)
                return false;
            response.EnsureSuccessStatusCode();
            await JsonLines.BeginAsync(http);
            await response.Content.CopyToAsync(http.Response.Body, http.RequestAborted);
        }
        catch (Exception fault) when (fault is HttpRequestException or TimeoutException && !http.Response.HasStarted)
        {
            return Http1Client.IsUnsent(fault) ? false : throw new Refusal(Refusal.Unavailable,
                $"the primary did not answer, so the statements may or may not have run: {fault.Message}");
        }
        catch (Exception fault) when (fault is HttpRequestException or IOException)
        {
            http.Abort();
        }
        return true;
    }
}

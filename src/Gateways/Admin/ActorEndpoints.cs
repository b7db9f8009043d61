using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that inspect running actors and, with <c>allow-write</c>, control them.</summary>
sealed class ActorEndpoints(AdminContext context) : ICommandPalette
{
    const int DepthMax = 32;
    const int TellBytesMax = 64 << 10;
    static readonly TimeSpan _stateTimeout = TimeSpan.FromSeconds(1);
    static readonly TimeSpan _stopTimeout = TimeSpan.FromSeconds(5);

    public string Name => "actor";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil actor tree", "actors", TreeAsync),
        PaletteCommand.Get("quil actor ls, quil actor top", "actors/list", ListAsync),
        PaletteCommand.Get("quil actor show, quil actor state", "actors/inspect", InspectAsync),
        PaletteCommand.Get("quil actor trace", "actors/trace", new TraceEndpoint(context).HandleAsync),
        PaletteCommand.Change("quil actor tell", HttpMethods.Post, "actors/tell", TellAsync),
        PaletteCommand.Change("quil actor stop", HttpMethods.Post, "actors/stop", StopAsync),
        PaletteCommand.Change("quil actor restart", HttpMethods.Post, "actors/restart", RestartAsync),
        PaletteCommand.Change("quil actor suspend", HttpMethods.Post, "actors/suspend", SuspendAsync),
        PaletteCommand.Change("quil actor resume", HttpMethods.Post, "actors/resume", ResumeAsync),
    ];

    public Task TreeAsync(HttpContext http)
    {
        var path = Path(http);
        var depth = (int)NodeEndpoints.Number(http, "depth", 0, DepthMax, 3);
        var limit = (int)NodeEndpoints.Number(http, "limit", 1, ActorQuery.LimitMax, ActorQuery.LimitMax);
        var tree = Inspector.Of(context.System).Tree(path, depth, limit) ?? throw NoActor(path);
        return AdminReply.JsonAsync(http, tree, AdminJson.Default.ActorView);
    }

    public Task ListAsync(HttpContext http)
    {
        var query = new ActorQuery
        {
            Path = Path(http),
            Order = Order(http.Request.Query["sort"].ToString()),
            Type = http.Request.Query["type"].ToString() is { Length: > 0 } type ? type : null,
            After = http.Request.Query["after"].ToString() is { Length: > 0 } after ? after : null,
            Limit = (int)NodeEndpoints.Number(http, "limit", 1, ActorQuery.LimitMax, ActorQuery.LimitMax),
        };
        try
        {
            var page = Inspector.Of(context.System).List(query) ?? throw NoActor(query.Path);
            return AdminReply.JsonAsync(http, page, AdminJson.Default.ActorPageView);
        }
        catch (FormatException e)
        {
            throw AdminException.BadRequest(e.Message);
        }
    }

    public async Task InspectAsync(HttpContext http)
    {
        var path = Path(http);
        var details = await Inspector.Of(context.System).Details(path, _stateTimeout) ?? throw NoActor(path);
        await AdminReply.JsonAsync(http, details, AdminJson.Default.ActorDetailView);
    }

    public async Task StopAsync(HttpContext http)
    {
        var (path, actor) = Target(http);
        var inspector = Inspector.Of(context.System);
        if (!inspector.Stop(path))
            throw NoActor(path);
        await DoneAsync(http, path, "stop", await Inspector.Gone(actor, _stopTimeout));
    }

    public Task RestartAsync(HttpContext http) => DoAsync(http, "restart", static (on, path) => on.Restart(path));

    public Task SuspendAsync(HttpContext http) => DoAsync(http, "suspend", static (on, path) => on.Suspend(path));

    public Task ResumeAsync(HttpContext http)
    {
        var (path, _) = Target(http);
        return Inspector.Of(context.System).Resume(path)
            ? DoneAsync(http, path, "resume", true)
            : throw new AdminException(409, AdminErrors.Conflict, $"{path} was not suspended by an operator",
                "only an actor suspended with `quil actor suspend` can be resumed");
    }

    public async Task TellAsync(HttpContext http)
    {
        var (path, actor) = Target(http);
        actor.Tell(Message(await AdminReply.ReadAsync(http, AdminJson.Default.TellRequest, TellBytesMax)),
            ActorRefs.NoSender);
        await DoneAsync(http, path, "tell", true);
    }

    static object Message(TellRequest? request) => request switch
    {
        { Text: { } text, Number: null, Signal: null } => text,
        { Text: null, Number: { } number, Signal: null } => number,
        { Text: null, Number: null, Signal: "poison-pill" } => PoisonPill.Instance,
        { Text: null, Number: null, Signal: "kill" } => Kill.Instance,
        _ => throw AdminException.BadRequest(
            "the body must be {\"text\":\"..\"}, {\"number\":1} or {\"signal\":\"poison-pill\" or \"kill\"}"),
    };

    Task DoAsync(HttpContext http, string action, Func<Inspector, string, bool> act)
    {
        var (path, _) = Target(http);
        return act(Inspector.Of(context.System), path) ? DoneAsync(http, path, action, true) : throw NoActor(path);
    }

    static Task DoneAsync(HttpContext http, string path, string action, bool done)
        => AdminReply.JsonAsync(http, new ActorActionView(path, action, done), AdminJson.Default.ActorActionView);

    /// <summary>Resolves the actor that a request wants to change, and checks that this is allowed.</summary>
    (string Path, IActorRef Actor) Target(HttpContext http)
    {
        context.RequireWrite("change its actors");
        if (http.Request.Query["path"].ToString().Length == 0)
            throw AdminException.BadRequest("the query parameter 'path' is required");
        var path = "/" + string.Join('/', Path(http).Split('/', StringSplitOptions.RemoveEmptyEntries));
        if (path is "/" or "/user" or "/system" || path.StartsWith("/system/", StringComparison.Ordinal))
            throw new AdminException(403, AdminErrors.Denied, $"{path} is a system actor",
                "only actors below /user can be changed; `quil stop` stops a local network");
        return (path, Inspector.Of(context.System).Resolve(path) ?? throw NoActor(path));
    }

    static ActorOrder Order(string text) => text switch
    {
        "" or "tree" => ActorOrder.Tree,
        "mailbox" => ActorOrder.Mailbox,
        "cpu" => ActorOrder.Cpu,
        "restarts" => ActorOrder.Restarts,
        "age" => ActorOrder.Age,
        "processed" => ActorOrder.Processed,
        _ => throw AdminException.BadRequest("sort must be tree, mailbox, cpu, restarts, age or processed"),
    };

    internal static string Path(HttpContext http)
        => http.Request.Query["path"].ToString() is { Length: > 0 } path
            ? path.StartsWith('/') ? path : throw AdminException.BadRequest("an actor path must begin with '/'")
            : "/user";

    internal static AdminException NoActor(string path)
        => AdminException.NotFound($"no actor at {path}", "see `quil actor tree`");
}

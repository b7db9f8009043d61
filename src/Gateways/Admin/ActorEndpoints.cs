using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Inspection;
using QuilActors.Gateways.Http;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes that inspect running actors and, with <c>allow-write</c>, control them.</summary>
sealed class ActorEndpoints(AdminContext context) : ICommandPalette
{
    static readonly TimeSpan _stateTimeout = TimeSpan.FromSeconds(1);
    static readonly TimeSpan _stopTimeout = TimeSpan.FromSeconds(5);

    public string Name => "actor";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        ActorRoutes.GetTree.Handle(Tree),
        ActorRoutes.List.Handle(List),
        ActorRoutes.Inspect.Handle(InspectAsync),
        ActorRoutes.Trace.HandleRaw(new TraceEndpoint(context).HandleAsync),
        ActorRoutes.Tell.Handle(TellAsync),
        ActorRoutes.Stop.Handle(StopAsync),
        ActorRoutes.Restart.Handle(Restart),
        ActorRoutes.Suspend.Handle(Suspend),
        ActorRoutes.Resume.Handle(Resume),
    ];

    public ActorView Tree(HttpContext http)
    {
        var path = Path(http);
        var depth = (int)http.Number(ActorRoutes.Depth);
        var limit = (int)http.Number(ActorRoutes.Limit);
        return Inspector.Of(context.System).Tree(path, depth, limit, AdminCaller.Of(http).IsNodeOperator)
            ?? throw NoActor(path);
    }

    public ActorPageView List(HttpContext http)
    {
        var query = new ActorQuery
        {
            Path = Path(http),
            Order = Order(http.Text(ActorRoutes.Sort)),
            Type = http.OptionalText(ActorRoutes.Type),
            After = http.OptionalText(ActorRoutes.After),
            Limit = (int)http.Number(ActorRoutes.Limit),
        };
        try
        {
            return Inspector.Of(context.System).List(query, AdminCaller.Of(http).IsNodeOperator)
                ?? throw NoActor(query.Path);
        }
        catch (FormatException e)
        {
            throw AdminException.BadRequest(e.Message);
        }
    }

    public async Task<ActorDetailView> InspectAsync(HttpContext http)
    {
        var path = Path(http);
        return await Inspector.Of(context.System).Details(path, _stateTimeout) ?? throw NoActor(path);
    }

    public async Task<ActorActionView> StopAsync(HttpContext http)
    {
        var (path, actor) = Target(http);
        var inspector = Inspector.Of(context.System);
        if (!inspector.Stop(path))
            throw NoActor(path);
        LogStop(path);
        return new(path, "stop", await Inspector.Gone(actor, _stopTimeout));
    }

    public ActorActionView Restart(HttpContext http) => Do(http, "restart", static (on, path) => on.Restart(path));

    public ActorActionView Suspend(HttpContext http) => Do(http, "suspend", static (on, path) => on.Suspend(path));

    public ActorActionView Resume(HttpContext http)
    {
        var (path, _) = Target(http);
        return Inspector.Of(context.System).Resume(path)
            ? new(path, "resume", true)
            : throw new AdminException(409, AdminErrors.Conflict, $"{path} was not suspended by an operator",
                "only an actor suspended with `quil actor suspend` can be resumed");
    }

    public async Task<ActorActionView> TellAsync(HttpContext http)
    {
        var (path, actor) = Target(http);
        var message = Message(await ActorRoutes.Tell.ReadAsync(http));
        if (message is PoisonPill or Kill)
        {
            actor.Tell(message, ActorRefs.NoSender);
            LogStop(path);
            return new(path, "tell", true);
        }
        var (outcome, reply) = await ReplyListener.TellAsync(context.System, actor, message, _stateTimeout);
        return new(path, "tell", true) { Outcome = outcome, Reply = reply };
    }

    void LogStop(string path) => context.System.Log.Warning(
        "an operator stops {0}; if no supervisor starts it again, a restart of the node does", path);

    static object Message(TellRequest? request) => request switch
    {
        { Text: { } text, Number: null, Signal: null } => text,
        { Text: null, Number: { } number, Signal: null } => number,
        { Text: null, Number: null, Signal: "poison-pill" } => PoisonPill.Instance,
        { Text: null, Number: null, Signal: "kill" } => Kill.Instance,
        _ => throw AdminException.BadRequest(
            "the body must be {\"text\":\"..\"}, {\"number\":1} or {\"signal\":\"poison-pill\" or \"kill\"}"),
    };

    ActorActionView Do(HttpContext http, string action, Func<Inspector, string, bool> act)
    {
        var (path, _) = Target(http);
        return act(Inspector.Of(context.System), path) ? new(path, action, true) : throw NoActor(path);
    }

    /// <summary>Resolves the actor that a request wants to change, and checks that this is allowed.</summary>
    (string Path, IActorRef Actor) Target(HttpContext http)
    {
        var path = "/" + string.Join('/', CheckPath(http.RequiredText(ActorRoutes.Target))
            .Split('/', StringSplitOptions.RemoveEmptyEntries));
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

    internal static string Path(HttpContext http) => CheckPath(http.OptionalText(ActorRoutes.Path) ?? "/user");

    /// <summary>Also accepts a path with a local address, as traces and logs print it.</summary>
    static string CheckPath(string path)
    {
        if (path.Split('/', 4) is ["akka:" or "quil:", "", var system, var rest] && !system.Contains('@'))
            return "/" + rest.Split('#')[0];
        return path.StartsWith('/') ? path : throw AdminException.BadRequest(
            "an actor path must begin with '/', as in /user/net, or with a local address such as akka://quil/");
    }

    internal static AdminException NoActor(string path)
        => AdminException.NotFound($"no actor at {path}", "see `quil actor tree`");
}

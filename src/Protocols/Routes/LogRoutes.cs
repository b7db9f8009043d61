using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for log entries, dead letters and events.</summary>
static class LogRoutes
{
    public static readonly RouteParameter Level = new("level", "The lowest severity. Default: `debug`.")
    { Values = ["debug", "info", "warning", "error"] };

    public static readonly RouteParameter Actor = new("actor", "Only sources that match this wildcard pattern.");

    public static readonly RouteParameter Follow = new(
        "follow", "If present, the response is an endless JSON Lines stream.");

    public static readonly NumberParameter Count = NumberParameter.Limit("count", max: 1000, absent: 100, min: 0);

    public static readonly RouteParameter Types = new(
        "types", $"Comma-separated event types: {string.Join(", ", AdminEvents.All)}. Default: all.");

    public static readonly RouteParameter Format = new("format", "Sends JSON Lines instead of server-sent events.")
    { Values = ["jsonl"] };

    public static readonly RouteParameter LastEventId = new(
        "Last-Event-ID", "Resume after this event. A `resync` event means that some were lost.")
    { IsHeader = true };

    public static readonly FeedRoute<ItemList<LogLine>, LogLine> ReadLog = new(
        "GET logs", "List or follow recent log entries", AdminJson.Default)
    { Commands = "quil log peek, quil log tail", Parameters = [Level, Actor, Follow, Count], Right = AdminRight.Read };

    public static readonly AdminRoute<AppLogPageView> Search = new(
        "GET logs/stored", "Read the stored warnings and errors of all members", AppViewJson.Default)
    {
        Commands = "quil log search",
        Parameters =
            [AppCallRoutes.Seconds, AppCallRoutes.Until, AppCallRoutes.Grep, AppCallRoutes.Cursor, AppCallRoutes.Limit],
        Right = AdminRight.Read,
    };

    public static readonly FeedRoute<ItemList<DeadLetterView>, DeadLetterLine> ReadDeadLetters = new(
        "GET deadletters", "List or follow dead letters", AdminJson.Default)
    { Commands = "quil deadletters", Parameters = [Follow] };

    public static readonly LinesRoute<EventEnvelope> FollowEvents = new(
        "GET events", "Follow the node's events", AdminJson.Default)
    {
        Commands = "quil events",
        Parameters = [Types, Format, LastEventId],
        Produces = ["text/event-stream"],
        Right = AdminRight.Read,
    };
}

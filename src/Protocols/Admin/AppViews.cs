using System.Text.Json.Serialization;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>An app and its live version.</summary>
/// <param name="Url">Its address on this node; omitted if the node has no port for apps.</param>
/// <param name="IsPublic">Whether HTTP requests need no signature.</param>
/// <param name="Nodes">All members of the network.</param>
sealed record AppView(
    string Name, int Version, bool IsDisabled, bool IsPublic, string? Url, IReadOnlyList<AppNodeView> Nodes)
{
    /// <summary>Tells it from a removed app of the same name.</summary>
    public long Serial { get; init; }

    /// <summary>True while it is disabled only because its network was restored.</summary>
    public bool? IsRestored { get; init; }

    /// <summary>Only for a process app.</summary>
    public AppFormationView? Formation { get; init; }

    /// <summary>The pool whose hosts run it; absent for the members.</summary>
    public string? Pool { get; init; }

    /// <summary>The host names that were added beside those of app.conf.</summary>
    public IReadOnlyList<string>? Domains { get; init; }

    /// <summary>The host name or URL to which some of its hosts and domains are redirected.</summary>
    public IReadOnlyDictionary<string, string>? Redirects { get; init; }

    /// <summary>True while visitors get the maintenance page.</summary>
    public bool? IsInMaintenance { get; init; }

    /// <summary>The pages of its own: error, maintenance or both.</summary>
    public IReadOnlyList<string>? Pages { get; init; }

    /// <summary>True if visitors need a password.</summary>
    public bool? HasPassword { get; init; }

    /// <summary>What it may reach of other apps.</summary>
    public IReadOnlyList<AppLinkView>? Links { get; init; }
}

/// <summary>A private name that leads to another app.</summary>
/// <param name="Service">Absent for where that app's URL leads.</param>
/// <param name="Variables">Those that hold its URL.</param>
sealed record AppLinkView(
    string App, string? Service, string Host, IReadOnlyList<int> Ports, IReadOnlyList<string> Variables);

/// <summary>An app on one member. The counters restart with the node.</summary>
/// <param name="State">current, outdated (it has not applied the last change) or unreachable.</param>
/// <param name="Version">The version that it serves, if any.</param>
/// <param name="Errors">The number of failed calls by outcome.</param>
/// <param name="Seconds">The total duration of the calls.</param>
sealed record AppNodeView(
    string Node, string State, int? Version, int Running, long Calls, IReadOnlyDictionary<string, long> Errors,
    long Fuel, double Seconds)
{
    public const string Current = "current", Outdated = "outdated", Unreachable = "unreachable";
}

/// <summary>A page of apps, sorted by name.</summary>
/// <param name="Next">The cursor of the next page, if there is one.</param>
sealed record AppPageView(IReadOnlyList<AppView> Items, string? Next);

/// <summary>An app with its settings and history.</summary>
/// <param name="Versions">Newest first.</param>
/// <param name="Secrets">Only their names.</param>
/// <param name="DeadLetters">The number of messages in the app's dead-letter queue.</param>
sealed record AppDetailView(
    AppView App, AppSettingsView Settings, IReadOnlyList<AppVersionView> Versions, IReadOnlyList<string> Secrets,
    int DeadLetters, string DeadLetterQueue)
{
    /// <summary>The folders whose files a process app loses, and how to keep them; absent if there are none.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>Only for a process app.</summary>
    public AppInstancesView? Instances { get; init; }

    /// <summary>Only for a process app that has one.</summary>
    public AppDatabaseView? Database { get; init; }

    /// <summary>Absent if the app has no volume.</summary>
    public AppDatabaseView? Volume { get; init; }

    /// <summary>Absent if the app publishes no TCP port.</summary>
    public IReadOnlyList<AppPortView>? Ports { get; init; }

    /// <summary>The open connections of `quil app forward`; only for a process app.</summary>
    public int? Forwards { get; init; }

    /// <summary>Absent unless the app has schedules that run commands.</summary>
    public IReadOnlyList<AppScheduleView>? Schedules { get; init; }
}

/// <summary>The settings of an app's live version.</summary>
/// <param name="Site">A folder, or fs://BUCKET/PREFIX.</param>
/// <param name="Runtime">The revision of the APIs that the code sees; absent unless it runs as Wasm.</param>
/// <param name="Engine">quickjs, wasi, node, python, native or process; absent for a static site.</param>
sealed record AppSettingsView(
    string? Main, string? Site, IReadOnlyList<string> Hosts, IReadOnlyList<string> Routes,
    IReadOnlyDictionary<string, string> Vars, IReadOnlyList<AppBindingView> Bindings,
    IReadOnlyList<AppTriggerView> Triggers, IReadOnlyList<string> Outbound, AppLimitsView Limits, bool HasReceipts,
    int? Runtime = null, string? Engine = null, AppProcessView? Process = null)
{
    /// <summary>cookie or address; absent if a visitor's requests may go to any instance.</summary>
    public string? Affinity { get; init; }

    /// <summary>True if the node does not compress its responses.</summary>
    public bool? IsUncompressed { get; init; }
}

/// <param name="Kind">bucket, queue, topic, graph, key or actor.</param>
sealed record AppBindingView(string Name, string Kind, string Target, string Prefix, bool CanWrite);

/// <param name="Kind">queue, schedule, bucket or topic.</param>
/// <param name="Path">Where a process app receives the events.</param>
sealed record AppTriggerView(string Kind, string Source, string Prefix, bool IsDisabled, string? Path = null)
{
    /// <summary>Of a schedule; absent for UTC.</summary>
    public string? TimeZone { get; init; }
}

/// <summary>The resources that one call may use.</summary>
sealed record AppLimitsView(long Fuel, long MemoryBytes, double Seconds);

/// <param name="User">Who deployed it.</param>
sealed record AppVersionView(int Version, Instant Deployed, string User)
{
    /// <summary>Who started its build, if a member has built it.</summary>
    public string? Caller { get; init; }

    /// <summary>The Git commit from which a member has built it.</summary>
    public string? Commit { get; init; }

    /// <summary>The values of `project` in the latest deploy that had any.</summary>
    public IReadOnlyList<string>? Project { get; init; }

    /// <summary>The Git branch of that commit.</summary>
    public string? Branch { get; init; }

    /// <summary>The name of the commit's author.</summary>
    public string? Author { get; init; }

    /// <summary>The first line of the commit's message.</summary>
    public string? Subject { get; init; }

    /// <summary>The version whose files it has, if only the app's access or database server was changed.</summary>
    public int? CopyOf { get; init; }

    /// <summary>The app and the version from which it was promoted, as in `staging:7`.</summary>
    public string? PromotedFrom { get; init; }
}

/// <summary>An app after a change, which is committed even if some nodes are pending.</summary>
/// <param name="Nodes">The members that have applied the change.</param>
/// <param name="PendingNodes">The members that have not confirmed it.</param>
/// <param name="Notes">Messages for the user, such as which queues were created.</param>
sealed record AppChangeView(
    string Name, int Version, bool IsDisabled, bool IsPublic, string? Url, IReadOnlyList<string> Nodes,
    IReadOnlyList<string> PendingNodes, IReadOnlyList<string> Notes)
{
    /// <summary>Only with `detach`: the change takes effect when this rollout succeeds.</summary>
    public long? Rollout { get; init; }

    /// <summary>True if visitors need a password.</summary>
    public bool? HasPassword { get; init; }
}

/// <param name="Time">When the call ended.</param>
/// <param name="CallId">Empty for a line that belongs to no call.</param>
/// <param name="Outcome">Only in the last line of a call: Ok or an error code.</param>
sealed record AppLogLineView(Instant Time, string Node, string CallId, int Version, string Text, string? Outcome)
{
    /// <summary>Only in the line of a request: <c>problems</c> if it was slow or has failed, otherwise <c>requests</c>.
    /// </summary>
    public string? Part { get; init; }
}

/// <summary>The merged log lines of all members, oldest first.</summary>
/// <param name="Cursor">Selects the lines that follow these.</param>
/// <param name="HasMore">Whether such lines exist already.</param>
/// <param name="Unreachable">The members that did not answer, whose lines may be missing.</param>
sealed record AppLogPageView(
    IReadOnlyList<AppLogLineView> Items, string Cursor, bool HasMore, IReadOnlyList<string> Unreachable);

/// <summary>The result of one call of an app.</summary>
/// <param name="Outcome">Ok or an error code.</param>
/// <param name="Detail">The cause of a failure.</param>
/// <param name="Status">The status of the response to an HTTP event.</param>
/// <param name="Body">The output, decoded as UTF-8.</param>
sealed record AppInvocationView(
    string CallId, int Version, string Outcome, string Detail, int? Status, string Body, string Log, double Seconds,
    long Fuel, long MemoryBytes);

/// <summary>The JSON of the routes for apps, with the conventions of <see cref="AdminJson"/>.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    Converters = [typeof(InstantConverter)])]
[JsonSerializable(typeof(AppPageView))]
[JsonSerializable(typeof(AppDetailView))]
[JsonSerializable(typeof(AppChangeView))]
[JsonSerializable(typeof(AppLogPageView))]
[JsonSerializable(typeof(AppInvocationView))]
[JsonSerializable(typeof(AppCheckView))]
[JsonSerializable(typeof(AppRolloutView))]
[JsonSerializable(typeof(AppScaleRequest))]
[JsonSerializable(typeof(AppMoveRequest))]
[JsonSerializable(typeof(AppRunRequest))]
[JsonSerializable(typeof(AppRunEvent))]
[JsonSerializable(typeof(AppDetachRequest))]
[JsonSerializable(typeof(AppCommandView))]
[JsonSerializable(typeof(AppScheduleRequest))]
[JsonSerializable(typeof(ItemList<AppScheduleView>))]
[JsonSerializable(typeof(AppForwardView))]
sealed partial class AppViewJson : JsonSerializerContext;

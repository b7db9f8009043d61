using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The settings of a process app.</summary>
/// <param name="Commands">By process type.</param>
/// <param name="Requirements">The runtimes and the platform that a node needs for it.</param>
/// <param name="IdleSeconds">How long it runs without a request; absent if it never sleeps.</param>
/// <param name="ArchiveBytes">The compressed size of its files.</param>
sealed record AppProcessView(
    IReadOnlyDictionary<string, string> Commands, IReadOnlyList<string> Requirements, string? Health,
    double? IdleSeconds, bool HasDatabase, long ArchiveBytes);

/// <summary>A summary of a process app's instances.</summary>
/// <param name="State">running, degraded (some instances are not ready, or a service fails), down, asleep, stopped,
/// deploying, or failed if no deploy has succeeded yet.</param>
sealed record AppFormationView(string State, int Ready, int Wanted);

/// <summary>The instances of a process app.</summary>
sealed record AppInstancesView(AppFormationView Formation, IReadOnlyList<AppInstanceView> Items)
{
    /// <summary>Absent unless the app is a stack.</summary>
    public IReadOnlyList<AppServiceView>? Services { get; init; }
}

/// <summary>One service of a stack.</summary>
/// <param name="Node">The stack's primary.</param>
/// <param name="State">waiting, starting, running (it has no health check), healthy, unhealthy, restarting, completed,
/// failed, stopped, or unknown if the primary has not reported it.</param>
/// <param name="Started">When its process last started.</param>
/// <param name="Ports">The TCP ports that it declares.</param>
/// <param name="Problem">Its latest failure.</param>
sealed record AppServiceView(
    string Name, string Image, string? Node, string State, Instant? Started, int Restarts, long? MemoryBytes,
    double? ProcessorSeconds, IReadOnlyList<int> Ports, string? Problem);

/// <summary>One sandbox of a process app.</summary>
/// <param name="Name">Its type and number, such as web.1.</param>
/// <param name="Node">Absent while no member can take it.</param>
/// <param name="State">pending, prepared, releasing, starting, ready, crashed, declined, stopping, stopped,
/// unreachable if it was ready but this node does not hear its machine, or stranded if its host is lost and no other
/// can take it.</param>
/// <param name="Since">When the state last changed.</param>
/// <param name="Problem">Its latest failure, or why no member can take it.</param>
sealed record AppInstanceView(
    string Name, int Version, string? Node, string State, Instant Since, int Restarts, long? MemoryBytes,
    double? ProcessorSeconds, string? Problem);

/// <summary>A schedule. Only the runs of a command are counted, and the counters restart when it is changed.</summary>
/// <param name="Command">Empty if it sends an event instead.</param>
/// <param name="State">idle, waiting (a run is due) or running.</param>
/// <param name="Ended">When the last run ended.</param>
/// <param name="Error">Why the last run failed.</param>
/// <param name="Skips">The scheduled times at which the previous run had not ended.</param>
sealed record AppScheduleView(
    string Schedule, string Command, string? Service, string State, Instant? Next, Instant? Ended, string? Error,
    long Runs, long Failures, long Skips)
{
    /// <summary>Absent for UTC.</summary>
    public string? TimeZone { get; init; }

    /// <summary>Counts from 1, in the order of the app's triggers.</summary>
    public int? Number { get; init; }

    /// <summary>Where a process app receives the event, if there is no command.</summary>
    public string? Path { get; init; }
}

/// <summary>The schedule that is to run now.</summary>
/// <param name="Schedule">Its number, command, path or expression. It may be absent if the app has only one.</param>
sealed record AppScheduleRequest(string? Schedule = null);

/// <summary>What a deploy of a build would need.</summary>
/// <param name="Missing">The SHA-256 of each archive that must be uploaded.</param>
/// <param name="HasDatabase">Whether the new version would have a database.</param>
/// <param name="Problem">Why this node cannot run it, although others may; or why no host of its pool can.</param>
sealed record AppCheckView(IReadOnlyList<string> Missing, bool HasDatabase, string? Problem)
{
    /// <summary>Whether the new version would keep folders in a volume.</summary>
    public bool HasVolume { get; init; }

    /// <summary>Always true: an image may come as an archive for each layer, and exceed 2 GiB.</summary>
    public bool TakesLayers { get; init; }

    /// <summary>Always true: the build's `outbound` applies.</summary>
    public bool? TakesOutbound { get; init; }

    /// <summary>True if the app's live version runs in an image.</summary>
    public bool? HasLiveImage { get; init; }

    /// <summary>True if a volume at /app fits the network's level, and the app as it runs now.</summary>
    public bool? MayKeepApp { get; init; }

    /// <summary>The pool in which it would run, or `members`.</summary>
    public string? Pool { get; init; }

    /// <summary>Whether an image from an archive is read like any other, with all its owners. It is false for an
    /// app in the plain layout, whose user owns root's files, and which keeps no VOLUME.</summary>
    public bool ImportsArchive { get; init; }

    /// <summary>Whether the build has used a Python package of its machine that this node or the pool lacks.</summary>
    public bool? LacksPythonPackage { get; init; }

    /// <summary>The system and processor of this node or of the pool, as in <c>linux-x64</c>, for which images are
    /// pulled.</summary>
    public string? Platform { get; init; }

    /// <summary>The folders whose files a process app loses, and how to keep them; absent if there are none.</summary>
    public IReadOnlyList<string>? Warnings { get; init; }

    /// <summary>The services that `--with` has given the app, in this deploy or an earlier one.</summary>
    public IReadOnlyList<AppAddOnView>? AddOns { get; init; }

    /// <summary>The digests of the images that the live services run, by the images' names.</summary>
    public IReadOnlyDictionary<string, string>? Digests { get; init; }
}

/// <param name="Image">Its name in a registry. It stays until a deploy names another.</param>
/// <param name="IsStored">Whether the build or the live version has that image.</param>
sealed record AppAddOnView(string Name, string Image, bool IsStored);

/// <summary>The progress of a change that replaces an app's instances.</summary>
/// <param name="Step">preparing, stopping, releasing or starting; absent once it has ended.</param>
/// <param name="Error">Why it failed.</param>
/// <param name="Output">The last lines of the process that failed.</param>
/// <param name="Result">The app, once the change has succeeded.</param>
sealed record AppRolloutView(
    int Version, string? Step, string? Error, IReadOnlyList<string> Output, AppChangeView? Result);

/// <param name="Counts">The number of instances by process type.</param>
sealed record AppScaleRequest(IReadOnlyDictionary<string, int> Counts);

/// <summary>Where an app is to run.</summary>
/// <param name="Pool">The name of a pool of hosts, or `members`.</param>
sealed record AppMoveRequest(string? Pool);

/// <summary>A one-off command.</summary>
/// <param name="Command">The program and its arguments, or the name of a task in the app's Procfile.</param>
/// <param name="IsExclusive">Stops the app meanwhile, so that the command may lock its database.</param>
/// <param name="HasInput">Whether the client will send standard input.</param>
/// <param name="Service">Runs it inside this service of a stack.</param>
sealed record AppRunRequest(
    IReadOnlyList<string> Command, bool IsExclusive = false, bool HasInput = false, string? Service = null)
{
    /// <summary>In a container: runs it as this USER or USER:GROUP, each a name or a number.</summary>
    public string? User { get; init; }

    /// <summary>Gives it a terminal of this width. All its output is then standard output.</summary>
    public int? Columns { get; init; }

    /// <summary>The height of that terminal.</summary>
    public int? Rows { get; init; }
}

/// <summary>A one-off command that runs without a client.</summary>
/// <param name="Command">The program and its arguments, or the name of a task in the app's Procfile.</param>
/// <param name="IsExclusive">Stops the app meanwhile, so that the command may lock its database.</param>
/// <param name="Service">Runs it inside this service of a stack.</param>
/// <param name="User">In a container: runs it as this USER or USER:GROUP.</param>
/// <param name="Seconds">It is stopped after this time: by default a day, and at most seven.</param>
sealed record AppDetachRequest(
    IReadOnlyList<string> Command, bool IsExclusive = false, string? Service = null, string? User = null,
    long? Seconds = null);

/// <summary>A one-off command that has started or was told to stop.</summary>
/// <param name="Instance">Its name among the app's instances, such as run.1.</param>
/// <param name="ExitCode">Absent unless it has ended already.</param>
/// <param name="Error">Why it has ended, if not by itself.</param>
sealed record AppCommandView(string Instance, int? ExitCode = null, string? Error = null);

/// <summary>An event of a one-off command.</summary>
sealed record AppRunEvent
{
    /// <summary>In the first event: the id for sending standard input.</summary>
    public string? Run { get; init; }

    /// <summary>In the first event: true if the node has accepted a user or a terminal.</summary>
    public bool? HasOptions { get; init; }

    /// <summary>Bytes of standard output.</summary>
    public byte[]? Stdout { get; init; }

    /// <summary>Bytes of standard error.</summary>
    public byte[]? Stderr { get; init; }

    /// <summary>In the last event, if the command was started.</summary>
    public int? ExitCode { get; init; }

    /// <summary>In the last event, unless the command ended by itself.</summary>
    public string? Error { get; init; }
}

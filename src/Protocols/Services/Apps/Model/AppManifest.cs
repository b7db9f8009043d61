namespace QuilActors.Protocols.Services.Apps;

/// <summary>One immutable version of an app: its settings and its files. Property names are a stored format.</summary>
sealed record AppManifest
{
    /// <summary>A DNS label in lower case.</summary>
    public required string Name { get; init; }

    /// <summary>The path of the entry point within <see cref="Code"/>; null for a static site.</summary>
    public string? Main { get; init; }

    /// <summary>The program's files. TypeScript files keep their paths, but are stored without types.</summary>
    public IReadOnlyList<AppFile> Code { get => field ?? []; init; }

    /// <summary>Null unless it is a process app, which has no <see cref="Main"/>.</summary>
    public AppProcess? Process { get; init; }

    public AppSite? Site { get; init; }

    public AppHttp Http { get => field ?? AppHttp.Private; init; }

    public IReadOnlyDictionary<string, string> Vars { get => field ?? new Dictionary<string, string>(); init; }

    public IReadOnlyList<AppBinding> Bindings { get => field ?? []; init; }

    public IReadOnlyList<AppTrigger> Triggers { get => field ?? []; init; }

    /// <summary>The origins that the app may fetch, provided that the operator allows them too.</summary>
    public IReadOnlyList<string> Outbound { get => field ?? []; init; }

    /// <summary>The <see cref="OutboundChoice"/>, which later deploys keep; null for none.</summary>
    public IReadOnlyList<string>? OutboundFlag { get; init; }

    public AppLimits Limits { get => field ?? AppLimits.Default; init; }

    public bool HasReceipts { get; init; }

    /// <summary>A path that is requested once, without bindings, before the memory image is taken.</summary>
    public string? WarmUp { get; init; }

    /// <summary>The time of the deploy in milliseconds since 1970, which is the clock of top-level code.</summary>
    public long CreatedAt { get; init; }

    /// <summary>Null unless the version was created through the Lambda API.</summary>
    public FunctionSettings? Function { get; init; }

    /// <summary>One of <see cref="AppRuntimes"/>. The first is stored as null, which keeps its manifests' hashes.
    /// </summary>
    public int? Runtime { get; init; }

    public bool HasFirstRuntime => Runtime is null or AppRuntimes.First;

    /// <summary>The name in ARNs, and therefore in policies.</summary>
    public string FunctionName => Function?.Name ?? Name;

    /// <summary>Whether it is a Lambda function that runs from its zip file, without <see cref="Code"/>.</summary>
    public bool IsProcessFunction => Function?.Engine is not null;

    public bool IsWasm => Main is not null && !IsProcessFunction;

    /// <summary>Whether it runs on QuickJS.</summary>
    public bool IsJavaScript => IsWasm && Path.GetExtension(Main) is ".js" or ".mjs" or ".cjs" or ".ts";

    /// <summary>What runs the code; null for a static site.</summary>
    public string? EngineName => Function?.Engine?.ToString().ToLowerInvariant()
        ?? (IsJavaScript ? "quickjs" : IsWasm ? "wasi" : Process is null ? null : "process");

    /// <summary>The stored files that it refers to, without those that the site's index lists.</summary>
    public IEnumerable<AppFile> Files() => Code.Concat(Process?.AllArchives() ?? [])
        .Concat(new[] { Site?.Index, Function?.Archive }.OfType<AppFile>());

    public IEnumerable<string> QueueNames() => NamesOf(BindingKind.Queue, TriggerKind.Queue);

    public IEnumerable<string> BucketNames()
        => NamesOf(BindingKind.Bucket, TriggerKind.Bucket).Union(Site?.Bucket is { } bucket ? [bucket] : []);

    IEnumerable<string> NamesOf(BindingKind binding, TriggerKind trigger)
        => Bindings.Where(one => one.Kind == binding).Select(one => one.Target)
            .Union(Triggers.Where(one => one.Kind == trigger).Select(one => one.Source));
}

/// <param name="Path">Relative, with forward slashes.</param>
/// <param name="Sha256">Of the content, in lower-case hexadecimal.</param>
sealed record AppFile(string Path, string Sha256, long Size);

/// <summary>Static files, either deployed from a folder or read from a bucket at each request.</summary>
sealed record AppSite
{
    public string? Folder { get; init; }

    /// <summary>A stored JSON array of the folder's <see cref="AppFile"/>s, with paths relative to the folder. It is a
    /// file so that a large site takes no room in the service table.</summary>
    public AppFile? Index { get; init; }

    public string? Bucket { get; init; }

    public string? Prefix { get; init; }

    public string? Fallback { get; init; }

    /// <summary>For an app without code, as <see cref="AppProcess.PublicFlag"/>.</summary>
    public bool? PublicFlag { get; init; }
}

sealed record AppHttp(bool IsPublic, IReadOnlyList<string> Hosts, IReadOnlyList<string> Routes)
{
    public static AppHttp Private { get; } = new(false, [], []);

    /// <summary>Those of the hosts that lead to a service of their own; null for none.</summary>
    public IReadOnlyList<HostTarget>? Targets { get; init; }

    /// <summary>The host name or URL to which some of the hosts are redirected; null for none.</summary>
    public IReadOnlyDictionary<string, string>? Redirects { get; init; }

    /// <summary>Null if a visitor's requests may go to any instance.</summary>
    public AffinityKind? Affinity { get; init; }

    /// <summary>True if the node must not compress the app's responses.</summary>
    public bool? IsUncompressed { get; init; }

    /// <returns>Null if the host leads where the app's URL does.</returns>
    public ServicePort? TargetOf(string host) => Targets is null ? null : FindTarget(HostPatterns.Match(Hosts, host));

    /// <summary>The first host that leads where the app's URL does; null if there is none.</summary>
    public string? MainHost() => Hosts.FirstOrDefault(
        host => !HostPatterns.IsWildcard(host) && FindTarget(host) is null && Redirects?.ContainsKey(host) != true);

    /// <summary>The setting that nodes of the previous level would ignore; null if there is none.</summary>
    public string? NewSetting() => Redirects is not null ? "http.redirects" : Affinity is not null ? "http.affinity"
        : IsUncompressed is not null ? "http.compress"
        : Hosts.Any(HostPatterns.IsWildcard) ? "a wildcard in http.hosts" : null;

    ServicePort? FindTarget(string pattern) => Targets?.FirstOrDefault(one => one.Host == pattern)?.Target;
}

/// <summary>By what a visitor's requests are kept on one instance.</summary>
enum AffinityKind { Cookie, Address }

/// <summary>An entry of <c>http.services</c> in app.conf.</summary>
sealed record HostTarget(string Host, ServicePort Target);

enum BindingKind { Bucket, Queue, Topic, Graph, Key, Actor }

/// <param name="Name">The property of <c>env</c>.</param>
/// <param name="Target">The bucket, queue, topic, graph, key or actor class.</param>
sealed record AppBinding(string Name, BindingKind Kind, string Target, string Prefix = "", bool CanWrite = false);

enum TriggerKind { Queue, Schedule, Bucket, Topic }

/// <param name="Source">The queue, schedule expression, bucket or topic filter.</param>
sealed record AppTrigger(TriggerKind Kind, string Source, string Prefix = "", int BatchSize = 10)
{
    /// <summary>The UUID of a Lambda event source mapping.</summary>
    public string? Id { get; init; }

    /// <summary>The Lambda version or alias that handles the messages; null for the live version.</summary>
    public string? Qualifier { get; init; }

    public bool IsDisabled { get; init; }

    /// <summary>Whether a mapping asked for ReportBatchItemFailures; null counts as true.</summary>
    public bool? ReportsItemFailures { get; init; }

    /// <summary>The URL path to which a process app's events are posted.</summary>
    public string? Path { get; init; }

    /// <summary>A line for <c>/bin/sh -c</c> that a schedule runs instead of posting to a path.</summary>
    public string? Command { get; init; }

    /// <summary>The service that runs the command; null for the app's own code, or else the web service.</summary>
    public string? Service { get; init; }

    /// <summary>How long the command may run; null for <see cref="ScheduledCommand.DefaultTimeout"/>.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>For a schedule: a name of the tz database; null for UTC.</summary>
    public string? TimeZone { get; init; }
}

/// <summary>The resources that one call may use.</summary>
sealed record AppLimits(long Fuel, long MemoryBytes, TimeSpan Time)
{
    /// <summary>For the body of a request, a response or a host call.</summary>
    public const int MessageBytesMax = 6 << 20;

    public const int HostCallsMax = 1_000, LogBytesMax = 64 << 10, CodeBytesMax = 32 << 20;

    /// <summary>For the zip file of a Lambda function.</summary>
    public const int ZipBytesMax = 50 << 20;

    /// <summary>A message that a chain of this many calls has caused becomes a dead letter.</summary>
    public const int HopsMax = 16;

    public static AppLimits Default { get; } = new(2_000_000_000, 128 << 20, TimeSpan.FromSeconds(30));

    public static AppLimits Highest { get; } = new(2_000_000_000_000, 1 << 30, TimeSpan.FromMinutes(15));

    /// <summary>For the volume of a process app; null for the default.</summary>
    public long? VolumeBytes { get; init; }

    /// <summary>For the history of its database or volume; null for the default.</summary>
    public long? HistoryBytes { get; init; }

    /// <summary>For the archives and images that only its earlier versions use; null for the default.</summary>
    public long? VersionsBytes { get; init; }

    /// <summary>For the files that each instance or service writes outside volumes; null for the node's limit.
    /// </summary>
    public long? DiskBytes { get; init; }
}

/// <summary>The settings of a Lambda function that have no counterpart in app.conf.</summary>
/// <param name="Handler">As in <c>index.handler</c>: the module, and after the last dot the export to call.</param>
/// <param name="Archive">The zip file as it was uploaded.</param>
sealed record FunctionSettings(string Runtime, string Handler, string Role, string Description, AppFile Archive)
{
    /// <summary>The environment variable with which a JavaScript function chooses its engine.</summary>
    public const string EngineVariable = "QUIL_ENGINE";

    /// <summary>As the client spelled it, which may be with upper case and underscores.</summary>
    public string? Name { get; init; }

    /// <summary>In milliseconds since 1970; null if the function has no URL.</summary>
    public long? UrlCreatedAt { get; init; }

    /// <summary>Null for x86_64. It is only reported: code runs on the architecture of each node.</summary>
    public string? Architecture { get; init; }

    /// <summary>Null if the function runs as Wasm.</summary>
    public FunctionEngine? Engine { get; init; }

    public bool IsJavaScript => Runtime.StartsWith("nodejs", StringComparison.Ordinal);

    public bool IsPython => Runtime.StartsWith("python3", StringComparison.Ordinal);
}

/// <summary>What runs a Lambda function as a process.</summary>
enum FunctionEngine { Node, Python, Native }

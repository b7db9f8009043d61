namespace QuilActors.Protocols.Services.Apps;

/// <summary>The settings and files of a version that runs as ordinary processes. Commands are lines for
/// <c>/bin/sh -c</c>. Property names are a stored format.</summary>
sealed record AppProcess
{
    /// <summary>The process types that are not workers.</summary>
    public const string WebType = "web", ReleaseType = "release", RunType = "run";

    /// <summary>The type of an instance that only runs services, none of which takes the app's requests.</summary>
    public const string StackType = "stack";

    public const int DefaultPort = 8080;

    /// <summary>The default and the highest <c>limits.memory</c> of an instance.</summary>
    public const long DefaultMemoryBytes = 512 << 20, MemoryBytesMax = 64L << 30;

    public static readonly TimeSpan DefaultStopTime = TimeSpan.FromSeconds(30);

    /// <summary>Null for an image's own command, or for an app that has only workers.</summary>
    public string? Web { get; init; }

    public string? Release { get; init; }

    /// <summary>Commands by process type.</summary>
    public IReadOnlyDictionary<string, string> Workers { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>Tar archives, unpacked in order: into <c>/app</c>, or as the root of an <see cref="Image"/>.</summary>
    public IReadOnlyList<AppFile> Archives { get => field ?? []; init; }

    public ImageConfig? Image { get; init; }

    /// <summary>The name of that image. It is absent for an archive in the plain layout.</summary>
    public string? ImageReference { get; init; }

    /// <summary>The runtimes of the build, each with only the system packages that the app uses.</summary>
    public IReadOnlyList<InstalledRuntime> Runtimes { get => field ?? []; init; }

    /// <summary>As in <see cref="ProcessSupport"/>; null if the archives have no native files.</summary>
    public string? Platform { get; init; }

    /// <summary>Variables that the build chose. They override the node's, and vars and secrets override them.</summary>
    public IReadOnlyDictionary<string, string> Defaults { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>True if the steps for Java have built it. It then gets the <see cref="JavaVariables"/>.</summary>
    public bool? IsJava { get; init; }

    /// <summary>A path that returns 2xx while an instance is healthy; null to check only its port.</summary>
    public string? Health { get; init; }

    /// <summary>True if a rollout needs an HTTP response even without <see cref="Health"/>, and is undone by an early
    /// crash. Otherwise an open port is enough.</summary>
    public bool? MustAnswer { get; init; }

    /// <summary>From SIGTERM to SIGKILL; null for the default.</summary>
    public TimeSpan? StopTime { get; init; }

    /// <summary>The number of web instances; null for one. <c>quil app scale</c> overrides it until it changes.
    /// </summary>
    public int? Instances { get; init; }

    /// <summary>How long web instances run without a request; null for ever.</summary>
    public TimeSpan? Idle { get; init; }

    public bool HasDatabase { get; init; }

    /// <summary>The folders of the sandbox that lie in the app's volume; null for none.</summary>
    public IReadOnlyList<string>? Volumes { get; init; }

    /// <summary>The files and folders of the sandboxes that any change may discard; null for none.</summary>
    public IReadOnlyList<string>? Scratch { get; init; }

    /// <summary>The choice of <c>--public</c> or <c>--private</c>, which later deploys keep; null for neither.
    /// </summary>
    public bool? PublicFlag { get; init; }

    /// <summary>True if it has the outbound access of a stack unless app.conf or a flag says otherwise, because an
    /// administrator's build has created it. Later deploys keep it.</summary>
    public bool? IsOpenByDefault { get; init; }

    /// <summary>The services of a Compose file, or those beside the app's own processes; null for none.</summary>
    public AppStack? Stack { get; init; }

    /// <summary>Null for none.</summary>
    public IReadOnlyList<PublishedPort>? Tcp { get; init; }

    /// <summary>Whether networks separate its services, all of the system call filter applies, and files in memory
    /// count. False if app.conf declines that, and null, which is not strict, if no deploy has chosen. Later
    /// deploys keep it.</summary>
    public bool? IsStrict { get; init; }

    /// <summary>For its own <see cref="Image"/>.</summary>
    public ContainerGrant? Grant { get; init; }

    /// <summary>False if it consists only of services.</summary>
    public bool HasOwnCode => Stack is null || Web is not null || Image is not null || Workers.Count > 0;

    public bool IsCompose => !HasOwnCode && !Stack!.Services.Any(service => service.IsApp || service.Exports.Count > 0);

    /// <summary>Whether it is only a database or another add-on, to which other apps are linked.</summary>
    public bool HasOnlyAddOns => !HasOwnCode && !IsCompose && !Stack!.Services.Any(service => service.IsApp);

    public bool HasWeb => Web is not null || (Image is not null && !IsImageOfWorkers) || Stack?.Web is not null;

    /// <summary>Whether its image has no command, and only provides the runtime of its workers.</summary>
    public bool IsImageOfWorkers => this is { Web: null, Image: { Entrypoint: [], Cmd: [] }, Workers.Count: > 0 };

    public bool HasVolumes => Volumes is [_, ..] || Stack is not null;

    /// <summary>Whether it has replicated data, and therefore a primary.</summary>
    public bool IsStateful => HasDatabase || HasVolumes;

    /// <summary>Whether only its add-ons keep data, so that its code can run apart from them. An app that sleeps
    /// does so as one unit.</summary>
    public bool MayRollCode => this is { HasOwnCode: true, HasDatabase: false, Volumes: null or [], Idle: null }
        && Stack?.Services.All(static one => one.Exports.Count > 0) == true && !Workers.ContainsKey(StackType);

    /// <summary>Whether its image should run with its users. The node shares a database's file with only one.</summary>
    public bool WantsContainer => Image?.HasOwners == true && !HasDatabase;

    /// <summary>Without a web process, the first worker holds the volume.</summary>
    public string? MainWorker => HasVolumes && !HasWeb ? Types().FirstOrDefault() : null;

    public string MainType => MainWorker ?? WebType;

    public int Port => Stack?.Web?.Port ?? Image?.Port ?? DefaultPort;

    public static string[] Shell(string commandLine) => ["/bin/sh", "-c", commandLine];

    /// <summary>The web type comes first.</summary>
    public IEnumerable<string> Types() => !HasOwnCode && !HasWeb ? [StackType]
        : Enumerable.Repeat(WebType, HasWeb ? 1 : 0).Concat(Workers.Keys.Order(StringComparer.Ordinal));

    /// <summary>Its own archives and those of its services, each once.</summary>
    public IReadOnlyList<AppFile> AllArchives()
        => [.. Archives.Union(Stack?.Services.SelectMany(service => service.AllArchives()) ?? [])];

    /// <summary>Whether it has all its files, unlike the draft that a client has checked before a build.</summary>
    public bool IsBuilt() => (Archives is [_, ..] || !HasOwnCode) && (Stack?.Services ?? []).All(service
        => service is { Image: not null, Archives: [_, ..] }
            && !service.Mounts.Any(mount => mount is { Kind: MountKind.Project, Archive: null }));
}

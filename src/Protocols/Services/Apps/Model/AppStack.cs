namespace QuilActors.Protocols.Services.Apps;

/// <summary>Services that run together on the app's primary, with one network and one volume. Property names and enum
/// values are a stored format.</summary>
sealed record AppStack(IReadOnlyList<StackService> Services)
{
    /// <summary>In a service's variables, exports, command and health check, this stands for a password of letters and
    /// digits. That is generated once and kept in the volume, so it stays with the data that it protects.</summary>
    public const string Password = "{{quil-password}}";

    public const int ServicesMax = 100;

    /// <summary>The default <c>limits.memory</c> of a Compose file, which applies to each service.</summary>
    public const long DefaultMemoryBytes = 2L << 30;

    /// <summary>Where the app's URL leads; null if nowhere, or to the app's own web process.</summary>
    public ServicePort? Web { get; init; }

    /// <summary>Null unless it is from a Compose file and a deploy has recorded its flags, as the next one will.
    /// </summary>
    public ComposeChoices? Choices { get; init; }

    /// <summary>The patterns of the project's files that are not uploaded, one in each line. A writable bind loses the
    /// other shipped files that this version lacks. Null removes none.</summary>
    public string? Ignored { get; init; }

    /// <summary>Null if it has none, or was deployed below level 9.</summary>
    public StackReferences? References { get; init; }

    public StackService? Find(string name) => Services.FirstOrDefault(service => service.Name == name);

    /// <summary>The paths in the app's volume that its services mount.</summary>
    public IEnumerable<string> KeptPaths()
        => Services.SelectMany(ServiceRules.MountsOf).Select(mount => mount.Source).OfType<string>().Distinct();

    /// <summary>What remains in the manifest's row. The whole stack is stored like the app's secrets.</summary>
    public AppStack WithoutSecrets()
        => this with { Services = [.. Services.Select(one => one.WithoutSecrets())], References = null };
}

/// <param name="Service">A service's name, or <c>web</c> for the app's own web process.</param>
sealed record ServicePort(string Service, int Port)
{
    public override string ToString() => $"{Service}:{Port}";
}

/// <summary>An entry of <c>tcp</c> in app.conf: every node listens on the port.</summary>
sealed record PublishedPort(int Port, ServicePort Target);

/// <summary>One container. A setting that is null comes from its image, as under Docker.</summary>
/// <param name="Reference">The image as the user named it, for display.</param>
sealed record StackService(string Name, string Reference)
{
    /// <summary>Begins the reference of an image that was built from the project.</summary>
    public const string BuiltPrefix = "build ";

    /// <summary>The registry's digest of the image, as in <c>sha256:..</c>; null for a local one.</summary>
    public string? Digest { get; init; }

    /// <summary>True in the draft of an add-on whose image the user has named. It is never stored.</summary>
    public bool? IsChosen { get; init; }

    /// <summary>Whether it is the app's own image, which gets all exports, vars and secrets.</summary>
    public bool IsApp { get; init; }

    /// <summary>Null only before the image is pulled.</summary>
    public ImageConfig? Image { get; init; }

    /// <summary>The image's files, as in <see cref="AppProcess.Archives"/>.</summary>
    public IReadOnlyList<AppFile> Archives { get => field ?? []; init; }

    /// <summary>If set, even to nothing, the image's command is not used either.</summary>
    public IReadOnlyList<string>? Entrypoint { get; init; }

    public IReadOnlyList<string>? Command { get; init; }

    /// <summary>Overrides the image's variables. The app's vars and secrets override these.</summary>
    public IReadOnlyDictionary<string, string> Environment { get => field ?? new Dictionary<string, string>(); init; }

    /// <summary>Variables for the app's own processes, such as <c>DATABASE_URL</c>.</summary>
    public IReadOnlyDictionary<string, string> Exports { get => field ?? new Dictionary<string, string>(); init; }

    /// <inheritdoc cref="ImageConfig.User"/>
    public string? User { get; init; }

    public string? WorkingDirectory { get; init; }

    /// <summary>In any order; one may lie in another. The node adds the image's other VOLUME paths.</summary>
    public IReadOnlyList<ServiceMount> Mounts { get => field ?? []; init; }

    /// <summary>Compose's secrets and configs.</summary>
    public IReadOnlyList<ServiceFile> Files { get => field ?? []; init; }

    /// <summary>The size of <c>/dev/shm</c>; null for 64 MiB.</summary>
    public long? SharedMemoryBytes { get; init; }

    public bool IsReadOnly { get; init; }

    /// <summary>The TCP ports that it declares, for display. Other services reach all its ports.</summary>
    public IReadOnlyList<int> Ports { get => field ?? []; init; }

    /// <summary>Null for its name. Other services resolve it too.</summary>
    public string? HostName { get; init; }

    /// <summary>Further names by which all services reach it.</summary>
    public IReadOnlyList<string> Aliases { get => field ?? []; init; }

    /// <summary>It reaches the services that share one of these; null for only the default network.</summary>
    public IReadOnlyList<string>? Networks { get; init; }

    /// <summary>True if all its networks are internal, so that it reaches nothing outside; otherwise null.</summary>
    public bool? IsInternal { get; init; }

    /// <summary>IP addresses by name, for its own <c>/etc/hosts</c>.</summary>
    public IReadOnlyDictionary<string, string> ExtraHosts { get => field ?? new Dictionary<string, string>(); init; }

    public IReadOnlyList<ServiceDependency> DependsOn { get => field ?? []; init; }

    /// <summary>Each field that is set overrides the image's.</summary>
    public HealthCheck? Health { get; init; }

    /// <summary>Null restarts it after a failure, and the web service after any exit.</summary>
    public RestartPolicy? Restart { get; init; }

    /// <summary>For <see cref="RestartPolicy.OnFailure"/>; null for no limit.</summary>
    public int? RestartsMax { get; init; }

    /// <summary>Whether process 1 is an init that reaps orphans.</summary>
    public bool HasInit { get; init; }

    /// <inheritdoc cref="ImageConfig.StopSignal"/>
    public string? StopSignal { get; init; }

    /// <summary>Null for ten seconds.</summary>
    public TimeSpan? StopGrace { get; init; }

    /// <summary>Those of <see cref="ServiceRules.Capabilities"/> that it does not get.</summary>
    public IReadOnlyList<string> DroppedCapabilities { get => field ?? []; init; }

    /// <summary>True makes set-id bits and file capabilities powerless. False honours them even in what a deploy token
    /// ships. Null leaves it to <see cref="Grant"/>.</summary>
    public bool? NoNewPrivileges { get; init; }

    /// <inheritdoc cref="ContainerGrant"/>
    public ContainerGrant? Grant { get; init; }

    /// <summary>Null for the app's <c>limits.memory</c>.</summary>
    public long? MemoryBytes { get; init; }

    /// <summary>Compose's <c>cpus</c>; null for no limit. It applies only to a strict app.</summary>
    public double? Processors { get; init; }

    /// <summary>The same for <c>pids_limit</c>.</summary>
    public int? Threads { get; init; }

    public IEnumerable<AppFile> AllArchives() => Archives.Concat(Mounts.Select(one => one.Archive).OfType<AppFile>());

    /// <summary>Commands count as secret, because Compose interpolates passwords into them.</summary>
    public StackService WithoutSecrets() => this with
    {
        Entrypoint = null,
        Command = null,
        Health = null,
        Environment = Environment.ToDictionary(one => one.Key, _ => ""),
        Exports = Exports.ToDictionary(one => one.Key, _ => ""),
        Files = [.. Files.Select(file => file with { Content = [] })],
    };
}

/// <summary>What a container's files may give it, as the registry has decided. Null means no new privileges,
/// and only the <see cref="ServiceRules.BasicCapabilities"/>.</summary>
enum ContainerGrant
{
    /// <summary>Set-id bits and file capabilities work as under Docker.</summary>
    Full,

    /// <summary>A deploy token chose the files. They give no new privileges, and cannot turn its user into root.
    /// It has only the basic capabilities, since a stored <c>cap_drop: ALL</c> may not name the others.</summary>
    Token,
}

enum MountKind
{
    /// <summary>A folder of the volume. An empty one first receives the image's files and owners.</summary>
    Volume,

    /// <summary>A file or folder of the volume that hides the image's. It begins as an empty folder, or with the
    /// archive's content, and each deploy applies the changes of the archive to it.</summary>
    Bind,

    /// <summary>The archive's content, read-only.</summary>
    Project,
    Tmpfs,
}

/// <param name="Path">In the service: absolute and normalised.</param>
sealed record ServiceMount(MountKind Kind, string Path)
{
    /// <summary>The only entry at the root of an <see cref="Archive"/>: the file or the folder to mount.</summary>
    public const string Content = "content";

    /// <summary>For a volume or a bind: its relative path in the app's volume, such as <c>volumes/db</c> or
    /// <c>project/uploads</c>. Mounts may share one, or lie in each other. Null for an anonymous volume.</summary>
    public string? Source { get; init; }

    /// <summary>A tar archive of the project's files; see <see cref="Content"/>.</summary>
    public AppFile? Archive { get; init; }

    public bool IsReadOnly { get; init; }

    /// <summary>For a tmpfs; null for the service's memory limit.</summary>
    public long? SizeBytes { get; init; }

    /// <summary>For a tmpfs; null for 1777 in octal.</summary>
    public int? Mode { get; init; }
}

/// <summary>A small read-only file whose content is secret.</summary>
sealed record ServiceFile(string Path, byte[] Content, int Mode = 0b100_100_100, int User = 0, int Group = 0);

enum DependencyCondition { Started, Healthy, Completed }

/// <param name="IsOptional">The dependent starts even if this service fails.</param>
/// <param name="Restarts">A deploy that restarts this service restarts the dependent too.</param>
sealed record ServiceDependency(
    string Service, DependencyCondition Condition = DependencyCondition.Started, bool IsOptional = false,
    bool Restarts = false);

/// <summary>Compose's <c>unless-stopped</c> is <see cref="Always"/>.</summary>
enum RestartPolicy { No, OnFailure, Always }

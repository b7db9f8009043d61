namespace QuilActors.Sandbox;

/// <summary>Everything that the broker does for one sandbox. The node decides it all.</summary>
sealed record LaunchPlan
{
    /// <summary>Where the sandbox's folder is also mounted, since bubblewrap may have no right to its real path.
    /// </summary>
    public const string Stage = "/dev/shm";

    /// <summary>Subfolders: the layers as the app sees them, its changes to them, and overlayfs's own.</summary>
    public const string Merged = "merged", Changes = "changes", Work = "work";

    /// <summary>The subfolder for the app's <c>/data</c>, unless it has a database.</summary>
    public const string Data = "data";

    /// <summary>The subfolder for the app's <c>/dev/shm</c>.</summary>
    public const string SharedMemory = "shm";

    /// <summary>The subfolder at which a container's cgroup is mounted, if it has one.</summary>
    public const string Cgroup = "cgroup";

    public const int PeriodMicroseconds = 100_000;

    /// <summary>The sandbox's own folder, to which other paths may be relative.</summary>
    public required string Folder { get; init; }

    /// <summary>If false, there are no namespaces or mounts, and the layers are copied to <see cref="Changes"/>.
    /// </summary>
    public required bool IsIsolated { get; init; }

    /// <summary>The lowest comes first.</summary>
    public required string[] Layers { get; init; }

    /// <summary>The <see cref="Changes"/> of a sandbox that has ended, which this one takes over.</summary>
    public string? EarlierChanges { get; init; }

    /// <summary>By the path of a container's volume, the folder with what an earlier sandbox has written there.
    /// </summary>
    public Dictionary<string, string> Taken { get; init; } = [];

    /// <summary>The folder that gets the entries of the image's <c>/data</c> that it lacks.</summary>
    public string? SeededData { get; init; }

    /// <summary>The sources of bind mounts, by target.</summary>
    public Dictionary<string, string> Binds { get; init; } = [];

    /// <summary>Where the broker has mounted the app's volume.</summary>
    public string? VolumeRoot { get; init; }

    /// <summary>The folders of the volume, by the targets of their bind mounts.</summary>
    public Dictionary<string, VolumeMount> VolumeBinds { get; init; } = [];

    /// <inheritdoc cref="VolumeMounts.App"/>
    public KeptApp? App { get; init; }

    /// <summary>Where /app lies in <see cref="Merged"/>.</summary>
    public string AppInLayers { get; init; } = "";

    /// <summary>Further addresses of the loopback interface.</summary>
    public string[] Addresses { get; init; } = [];

    public ContainerPlan? Container { get; init; }

    public NestingPlan? Nesting { get; init; }

    public NetworkPlan? Network { get; init; }

    /// <inheritdoc cref="ProcessSpec.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>For bubblewrap.</summary>
    public bool FiltersCalls { get; init; }

    public int StopSignal { get; init; } = ProcessSpec.DefaultStopSignal;

    public required string[] Command { get; init; }

    /// <summary>Null unless the broker creates a terminal for the command. Runc creates its own.</summary>
    public TerminalSize? Terminal { get; init; }

    public string[] Environment { get; init; } = [];

    /// <summary>Passed as descriptor 3, because they contain secrets and every user can read a command line.</summary>
    public string[] HiddenArguments { get; init; } = [];

    /// <summary>The folders that count towards <see cref="DiskBytes"/>.</summary>
    public required string[] Writable { get; init; }

    /// <summary>The paths at which the app sees those folders.</summary>
    public required string[] WritablePaths { get; init; }

    public required long MemoryBytes { get; init; }

    public required long DiskBytes { get; init; }

    public required int Threads { get; init; }

    /// <inheritdoc cref="ProcessLimits.OwnThreads"/>
    public int? OwnThreads { get; init; }

    /// <inheritdoc cref="ProcessLimits.Processors"/>
    public double? Processors { get; init; }

    /// <summary>Its processor time in each <see cref="PeriodMicroseconds"/>; null for no limit.</summary>
    public long? Quota() => Processors is { } count ? (long)Math.Round(count * PeriodMicroseconds) : null;

    public ProcessExit Exceeded(ExitCause limit, int code) => new(limit, code, limit switch
    {
        ExitCause.MemoryLimit => $"exceeded its memory limit of {MemoryBytes >> 20} MiB; raise limits.memory"
            + (Network is null ? "" : ", or the service's mem_limit"),
        ExitCause.DiskLimit when DiskBytes >= DiskLimits.Unlimited
            => "nearly filled the node's disk with files outside volumes; write fewer, or free space there",
        ExitCause.DiskLimit => $"exceeded its disk limit of {DiskBytes >> 20} MiB; keep large files in a bucket, "
            + "or raise limits.disk or quil.apps.disk",
        _ => $"exceeded its limit of {Threads} processes and threads; start fewer of them",
    });

    /// <summary>Verifies a file or folder in all layers, before it is copied from the overlay.</summary>
    public void RequireIntact(string path)
    {
        foreach (var layer in Layers)
            TreeCheck.RequireIntact(Path.Join(Folder, layer, path));
    }
}

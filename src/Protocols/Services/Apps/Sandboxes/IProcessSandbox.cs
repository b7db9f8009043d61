namespace QuilActors.Protocols.Services.Apps;

/// <summary>Runs ordinary programs: under bubblewrap on a real node, and as C# handlers in a simulation. Thread-safe.
/// </summary>
interface IProcessSandbox
{
    /// <summary>The error code for an archive that is malformed, too large, or has a path outside its folder.</summary>
    const string InvalidArchive = "InvalidArchive";

    /// <summary>The error code for an archive that does not fit on the disk.</summary>
    const string NoSpace = "NoSpace";

    /// <summary>The limits of an archive's unpacked content. Only the disk limits the bytes of an image.</summary>
    const long BytesMax = 2L << 30, FilesMax = 200_000;

    /// <summary>For one sandbox. Their paths must fit into the 4 KiB of an overlay's options.</summary>
    const int ArchivesMax = 28;

    /// <summary>What this machine can run. Finding out starts programs, so ask only when an app needs it.</summary>
    Task<ProcessSupport> SupportAsync(CancellationToken cancel);

    /// <summary>Tries to set up the network of a stack.</summary>
    /// <returns>The cause and the remedy; null if that works.</returns>
    Task<string?> FindNetworkProblemAsync(CancellationToken cancel) => Task.FromResult<string?>(null);

    /// <summary>Unpacks a tar or zip archive, unless it is cached. A tar archive may be compressed with gzip. Call this
    /// before every start, since unused archives are evicted.</summary>
    /// <exception cref="Refusal">The archive is invalid, or the disk is full.</exception>
    Task UnpackAsync(AppFile archive, IAppArchives source, CancellationToken cancel);

    /// <summary>Like <see cref="UnpackAsync"/>, but keeps the owners, for the root of a container.</summary>
    Task UnpackImageAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => UnpackAsync(archive, source, cancel);

    /// <summary>The same for a mount of the kind <see cref="MountKind.Project"/>.</summary>
    Task UnpackBoundAsync(AppFile archive, IAppArchives source, CancellationToken cancel)
        => UnpackAsync(archive, source, cancel);

    /// <summary>Deletes about this many bytes of unused archives, the least recently used first.</summary>
    /// <param name="kept">The hashes of those that it spares, and does not count.</param>
    /// <returns>The size of the unused ones that are left.</returns>
    Task<long> ShrinkArchivesAsync(long bytes, IReadOnlyList<string> kept) => Task.FromResult(0L);

    /// <summary>Deletes what <see cref="UnpackAsync"/> has cached, unless a process uses it.</summary>
    Task DiscardAsync(AppFile archive) => Task.CompletedTask;

    /// <summary>Discards what <see cref="UnpackAsync"/> has cached, if the disk has damaged it. Call this first if
    /// the files are to become part of something that is stored.</summary>
    Task VerifyAsync(AppFile archive, CancellationToken cancel) => Task.CompletedTask;

    /// <summary>Returns when the command has been started, which is before it listens.</summary>
    /// <exception cref="Refusal">The sandbox could not be set up.</exception>
    Task<ISandboxedProcess> StartAsync(ProcessSpec spec, CancellationToken cancel);
}

/// <summary>A command and all its descendants. Disposing kills them and waits for <see cref="Exited"/>.</summary>
interface ISandboxedProcess : IAsyncDisposable
{
    /// <summary>Completes when no process is left and all output has been delivered. It never fails.</summary>
    Task<ProcessExit> Exited { get; }

    /// <summary>The latest measurement, which is about a second old.</summary>
    SandboxUsage Usage { get; }

    /// <summary>Looks for the data that would be lost if it ended now. Temporary files and caches do not count.
    /// </summary>
    /// <param name="ignored">Nor do these paths.</param>
    Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(IReadOnlyList<string> ignored);

    /// <summary>Connects to a port on the sandbox's loopback interface, or of a service from its stack's hub. The
    /// stream has no output gate.</summary>
    /// <returns>Null if nothing listens there, or the process has ended.</returns>
    Task<Stream?> ConnectAsync(int port, CancellationToken cancel);

    /// <summary>The next connection to one of <see cref="ProcessSpec.Listeners"/>. It has no output gate.</summary>
    /// <returns>Null once the process has ended.</returns>
    Task<Stream?> AcceptAsync(int port, CancellationToken cancel);

    /// <summary>Delivers the lines that have been written so far to <see cref="ProcessSpec.OnOutput"/>.</summary>
    void DrainOutput();

    /// <summary>Sends the stop signal to every process, or as <see cref="ContainerInit"/> says.</summary>
    void Terminate();

    /// <summary>Sends SIGKILL to every process.</summary>
    void Kill();
}

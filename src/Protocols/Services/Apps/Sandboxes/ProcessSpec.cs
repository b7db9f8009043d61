using System.Collections.ObjectModel;
using System.Net;
using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What to run in a sandbox.</summary>
/// <param name="Archives">The hashes of unpacked archives. Later ones cover earlier ones. The process can change
/// their files, but its changes are private and end with it.</param>
/// <param name="Command">The program, which is looked up in <c>PATH</c>, and its arguments.</param>
sealed record ProcessSpec(IReadOnlyList<string> Archives, IReadOnlyList<string> Command)
{
    public const string AppPath = "/app", DataPath = "/data", ImageRoot = "/";

    public const int DefaultStopSignal = 15;

    /// <summary>Where the archives appear. At <see cref="ImageRoot"/> they replace the machine's programs.</summary>
    public string MountPoint { get; init; } = AppPath;

    /// <summary>Whether the archives' files cannot be changed.</summary>
    public bool IsReadOnly { get; init; }

    /// <summary>Null for the mount point.</summary>
    public string? WorkingDirectory { get; init; }

    /// <summary>The sandbox adds <c>HOME</c>, <c>LANG</c> and <c>PATH</c> if they are missing. Its <c>PATH</c> has
    /// <c>.venv/bin</c>, <c>node_modules/.bin</c> and the machine's runtimes.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Further read-only files, such as a bootstrap script, by absolute path.</summary>
    public IReadOnlyDictionary<string, byte[]> Files { get; init; } = ReadOnlyDictionary<string, byte[]>.Empty;

    /// <summary>Files and folders of the machine that it sees read-only, at the same paths.</summary>
    public IReadOnlyList<string> ProgramFiles { get; init; } = [];

    /// <summary>Whether its cgroup, if it has one, gets the least share of the processors.</summary>
    public bool IsBackground { get; init; }

    /// <summary>Whether the operator's outbound list for builds applies, and its data folder is only a cache.</summary>
    public bool IsBuild { get; init; }

    /// <summary>For a build: the only private addresses of the operator's list that it reaches; null for all.</summary>
    public IReadOnlyList<string>? PrivateOrigins { get; init; }

    /// <summary>The app whose previews have those <see cref="PrivateOrigins"/>.</summary>
    public string? PreviewOf { get; init; }

    /// <summary>Whether it is root in namespaces of its own, with all users, and so can build an image.</summary>
    public bool AllowsNesting { get; init; }

    /// <summary>The node's folder that appears as <c>/data</c>; null for an empty, temporary one. Under root, only
    /// the files that it holds at the start become writable for the process.</summary>
    public string? DataFolder { get; init; }

    /// <summary>Whether that folder first gets the entries of the image's <c>/data</c> that it lacks. No other process
    /// may be using it.</summary>
    public bool SeedsData { get; init; }

    /// <summary>The image's user, whose home it has even if another user runs it; null for the default home.</summary>
    public string? HomeOf { get; init; }

    /// <summary>Null if its changes to the archives' files end with it.</summary>
    public KeptFiles? KeptFiles { get; init; }

    /// <summary>Those of an earlier version, with which the volume's new folders start; null for none.</summary>
    public KeptFiles? TakenFiles { get; init; }

    /// <summary>Null without a volume. With one, there is no <see cref="DataFolder"/>.</summary>
    public VolumeMounts? Volume { get; init; }

    public ProcessLimits Limits { get; init; } = new();

    /// <inheritdoc cref="AppProcess.IsStrict"/>
    public bool IsStrict { get; init; }

    /// <summary>Whether bubblewrap filters its system calls even if it is not strict.</summary>
    public bool FiltersCalls { get; init; }

    /// <summary>The ports of the sandbox's 127.0.0.1 on which the node listens before the command starts.</summary>
    public IReadOnlyList<int> Listeners { get; init; } = [];

    /// <summary>The app's outbound list.</summary>
    public IReadOnlyList<string> Outbound { get; init; } = [];

    /// <summary>Null unless it belongs to a process app.</summary>
    public PrivateNames? PrivateNames { get; init; }

    /// <summary>Wraps the sandbox's end of each outbound connection, as a database's output gate does.</summary>
    public Func<Stream, Stream> WrapOutbound { get; init; } = stream => stream;

    /// <summary>The output gate, for output that is no stream: the lookup of a name, and a new connection.</summary>
    public Func<Task>? Gate { get; init; }

    /// <summary>The node does not connect from a loopback address, which many images take for a trusted client.
    /// </summary>
    public bool HasRemoteClients { get; init; }

    /// <summary>Receives each line of standard output and error, at a limited rate, and the sandbox's own messages.
    /// It is called on any thread, for one line at a time, and must not block.</summary>
    public Action<string> OnOutput { get; init; } = _ => { };

    /// <summary>A longer line of output is split.</summary>
    public int LineBytesMax { get; init; } = OutputLines.LineBytesMax;

    /// <summary>Is called after the end, on any thread, if data is deleted with the sandbox.</summary>
    public Action<IReadOnlyList<WrittenFolder>>? OnDiscarded { get; init; }

    /// <summary>The paths that <see cref="OnDiscarded"/> leaves out. It is called after the end.</summary>
    public Func<IReadOnlyList<string>> Unreported { get; init; } = () => [];

    /// <summary>If set, the output goes here unchanged, and not to <see cref="OnOutput"/>.</summary>
    public ProcessConsole? Console { get; init; }

    /// <summary>A socket that replaces the pipe of its standard input. The caller closes it after the start.</summary>
    public SafeHandle? Input { get; init; }

    public int StopSignal { get; init; } = DefaultStopSignal;

    /// <summary>Null if one user runs the command and owns all files.</summary>
    public ContainerSpec? Container { get; init; }

    /// <summary>Null unless it is in the network of a stack.</summary>
    public StackHost? Host { get; init; }

    /// <summary>Resolves the names of the stack's services, on any thread.</summary>
    public Func<string, IPAddress?> FindService { get; init; } = _ => null;

    /// <summary>The reverse of <see cref="FindService"/>.</summary>
    public Func<IPAddress, string?> FindName { get; init; } = _ => null;

    /// <summary>It reaches the sandboxes of its stack that share one of these; null if the stack separates none.
    /// </summary>
    public IReadOnlyList<string>? Networks { get; init; }

    /// <summary>Whether it must not use the way out of the stack's other sandboxes.</summary>
    public bool IsInternal { get; init; }

    /// <summary>A running container, in which the command runs with that one's user, files and variables. Only the
    /// command and the streams of this spec count then.</summary>
    public ISandboxedProcess? Inside { get; init; }

    public bool IsImage => MountPoint == ImageRoot;

    /// <summary>Null unless it is a one-off command with a terminal.</summary>
    public TerminalSize? Terminal => Console?.Options?.Terminal;

    public IEnumerable<ServiceMount> MountsWithArchives()
        => (Container?.Mounts ?? []).Where(mount => mount.Archive is not null);
}

/// <summary>The standard streams of a one-off command. The sandbox does not dispose them.</summary>
sealed record ProcessConsole(Stream Input, Stream Output, Stream Error)
{
    public RunOptions? Options { get; init; }
}

/// <summary>How a one-off command runs.</summary>
/// <param name="User">Replaces that of its container.</param>
/// <param name="Terminal">Null for pipes.</param>
sealed record RunOptions(string? User = null, TerminalSize? Terminal = null);

sealed record TerminalSize(int Columns, int Rows);

/// <summary>A sandbox that exceeds one of these is killed.</summary>
/// <param name="DiskBytes">For all files that it writes; null for the node's setting. <see cref="DatabaseBytes"/> is
/// added if it has a data folder.</param>
/// <param name="Threads">The threads of all its processes.</param>
sealed record ProcessLimits(long MemoryBytes = 512 << 20, long? DiskBytes = null, int Threads = 1_024)
{
    /// <summary>Room for the largest database, its WAL and the copy that <c>VACUUM</c> makes.</summary>
    public const long DatabaseBytes = 6L << 30;

    /// <summary>The app's own limit, which can only lower <see cref="DiskBytes"/>.</summary>
    public long? OwnDiskBytes { get; init; }

    /// <summary>At this number, a further process or thread fails to start, and the sandbox runs on.</summary>
    public int? OwnThreads { get; init; }

    /// <summary>A cgroup slows it to the time of this many processors; null for no limit.</summary>
    public double? Processors { get; init; }
}

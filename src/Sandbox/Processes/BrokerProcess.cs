using System.IO.Pipes;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The node's side of one broker process. Thread-safe.</summary>
sealed class BrokerProcess : IAsyncDisposable
{
    readonly BrokerChannel _channel;

    public BrokerProcess(SandboxSettings settings)
    {
        var start = ChildProcess.Describe(ChildProcess.BrokerVerb);
        string[] command = [.. Namespaces(settings), start.FileName, .. start.ArgumentList];
        var (ours, theirs) = Descriptors.SocketPair();
        var errors = new AnonymousPipeServerStream(PipeDirection.In);
        using (theirs)
        using (var sink = errors.ClientSafePipeHandle)
        {
            SafeHandle[] users = settings.IsIsolated && Ids.Namespace is { } entered ? [entered] : [];
            var variables = start.Environment.Select(pair => $"{pair.Key}={pair.Value}");
            Id = NativeProcesses.Spawn(command, variables, [theirs, sink, sink, .. users]);
        }
        _channel = new(ours);
        Ended = WaitAsync(errors);
    }

    /// <summary>The id of its process group.</summary>
    public int Id { get; }

    /// <summary>Completes with the reason.</summary>
    public Task<string> Ended { get; }

    static SubordinateIds Ids => SubordinateIds.OfThisProcess;

    /// <summary>Begins to set up a sandbox, and returns its channel.</summary>
    public BrokerChannel Open(LaunchPlan plan, SafeHandle[] streams)
    {
        using var file = Descriptors.MemoryFile(BrokerChannel.Encode(plan));
        var (ours, theirs) = Descriptors.SocketPair();
        using (theirs)
            _channel.Send(BrokerVerb.Open, null, [theirs, file, .. streams]);
        return new(ours);
    }

    /// <summary>Blocks until a FUSE file system is mounted at a folder, and returns its device.</summary>
    public SafeFileHandle Mount(string folder) => Ask(BrokerVerb.Mount, BrokerChannel.Encode(folder))[0];

    /// <summary>Blocks until it is done.</summary>
    public void SetOwners(TreeOwners owners)
    {
        using var file = Descriptors.MemoryFile(BrokerChannel.Encode(owners));
        Ask(BrokerVerb.SetOwners, null, file);
    }

    /// <summary>Blocks until it is done.</summary>
    public TreeChecked Run(TreeCheck check) => BrokerChannel.Decode<TreeChecked>(
        Ask(BrokerVerb.CheckTree, BrokerChannel.Encode(check with { Folder = Path.GetFullPath(check.Folder) }))[0]);

    public async ValueTask DisposeAsync()
    {
        if (!Ended.IsCompleted)
            NativeProcesses.Kill(-Id);
        await Ended;
    }

    /// <summary>The broker has a PID namespace, so the kernel kills every app when it ends. A shell is the first
    /// process there, because in that place .NET would reap the children for which the broker waits.</summary>
    static string[] Namespaces(SandboxSettings settings) => !settings.IsIsolated ? [] :
    [
        .. Ids.Enter, settings.RequireProgram("unshare"),
        .. Environment.IsPrivilegedProcess || Ids.Namespace is not null ? [] : (string[])["--map-root-user"],
        "--pid", "--kill-child", "--mount-proc", .. AppProcess.Shell("\"$@\"; exit"), "quil-broker",
    ];

    SafeFileHandle[] Ask(BrokerVerb verb, byte[]? body, params SafeHandle[] handles)
    {
        var (ours, theirs) = Descriptors.SocketPair();
        using var replies = new BrokerChannel(ours);
        using (theirs)
            _channel.Send(verb, body, [theirs, .. handles]);
        var reply = replies.Receive().FirstOrDefault()
            ?? throw new Refusal(Refusal.Unavailable, "the broker of the sandboxes has ended");
        if (reply.Body is [])
            return reply.Handles;
        var failure = reply.Read<BrokerFailure>();
        throw new IOException(failure.Message, failure.Error);
    }

    async Task<string> WaitAsync(Stream errors)
    {
        using var reader = new StreamReader(errors);
        var said = await reader.ReadLineAsync();
        await errors.CopyToAsync(Stream.Null);
        _channel.Dispose();
        var code = await Blocking.RunAsync(() => NativeProcesses.Wait(Id));
        return said ?? $"exit code {code}";
    }
}

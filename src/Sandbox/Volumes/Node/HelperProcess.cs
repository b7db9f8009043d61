using System.Runtime.Versioning;
using System.Text;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>The node's side of one helper process. Disposing kills it.</summary>
[SupportedOSPlatform("linux")]
sealed class HelperProcess : IDisposable
{
    const int LastWordsBytesMax = 1_024;

    readonly SafeFileHandle _signals;
    readonly Lock _gate = new();
    bool _isReaped;

    /// <param name="wantRound">It is also called at the end, so that the next round finds the failure at once.</param>
    public HelperProcess(string folder, bool isLogged, Action wantRound)
    {
        var start = ChildProcess.Describe(ChildProcess.VolumeVerb, folder, $"{isLogged}");
        // Otherwise an idle helper keeps up to 5 MiB of the JIT compiler's working memory, and each app has two.
        start.Environment["DOTNET_JitHostMaxSlabCache"] = "0";
        var errors = Descriptors.MemoryFile([]);
        (_signals, var signals) = Descriptors.SocketPair();
        var (ourRequests, requests) = Descriptors.SocketPair(isStream: true);
        var (ourSnapshots, snapshots) = Descriptors.SocketPair(isStream: true);
        var (ourObjects, objects) = Descriptors.SocketPair(isStream: true);
        (Requests, Snapshots, Objects) = (new(ourRequests), new(ourSnapshots), VolumeChannel.StreamOf(ourObjects));
        using (signals)
        using (requests)
        using (snapshots)
        using (objects)
        {
            var environment = start.Environment.Select(pair => $"{pair.Key}={pair.Value}");
            Id = NativeProcesses.Spawn([start.FileName, .. start.ArgumentList], environment,
                signals, errors, errors, requests, snapshots, objects);
        }
        Ended = Blocking.RunAsync(() => Watch(errors, wantRound));
    }

    public int Id { get; }

    public VolumeChannel Requests { get; }

    public VolumeChannel Snapshots { get; }

    /// <summary>For an <see cref="ObjectFeed"/>, which closes it.</summary>
    public Stream Objects { get; }

    /// <summary>Completes with the cause.</summary>
    public Task<DatabaseException> Ended { get; }

    /// <summary>Hands over a descriptor for the next request, and closes ours.</summary>
    public void Pass(SafeFileHandle descriptor)
    {
        using (descriptor)
            Descriptors.Send(_signals, [1], [descriptor]);
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (!_isReaped)
                NativeProcesses.Kill(Id);
        }
    }

    DatabaseException Watch(SafeFileHandle errors, Action wantRound)
    {
        var said = new byte[LastWordsBytesMax];
        while (Descriptors.Receive(_signals, said, out _) > 0)
            wantRound();
        lock (_gate)
            _isReaped = true;
        var code = NativeProcesses.Wait(Id) ?? 0;
        var line = Encoding.UTF8.GetString(said, 0, RandomAccess.Read(errors, said, 0)).Split('\n')[0];
        Array.ForEach<IDisposable>([errors, _signals, Requests, Snapshots], static one => one.Dispose());
        wantRound();
        if (code == VolumeServer.WrongBytesCode)
            return DatabaseException.WrongBytes();
        var fault = (DatabaseFault)(code - VolumeServer.FirstFaultCode);
        return Enum.IsDefined(fault) ? new(fault, line) : new(DatabaseFault.Unavailable,
            $"the volume's helper process has ended: {(line == "" ? $"exit code {code}" : line)}");
    }
}

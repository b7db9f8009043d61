using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Starts a helper and calls it. Once it has ended, every call throws the cause as a
/// <see cref="DatabaseException"/>. Thread-safe.</summary>
[SupportedOSPlatform("linux")]
sealed class HelperClient : IDisposable
{
    const int TransferBytes = 64 << 10;

    /// <summary>What even a slow disk reads or writes within <see cref="RoundWaitMax"/>.</summary>
    const double BytesPerRoundWait = 5L << 30;

    static readonly TimeSpan SpareAgeMax = TimeSpan.FromMilliseconds(100);

    readonly StepQueue _requests = new(), _snapshots = new();
    readonly TaskCompletionSource _disposed = new();
    readonly Task<HelperProcess> _process;
    readonly Func<long> _spareBytes;
    volatile Tuple<VolumeReply> _last = new(default);
    volatile Tuple<ExtentUsage> _usage = new(default);
    volatile DatabaseException? _timeout, _damage;
    long _measured;

    /// <param name="folderFree">Completes when the folder's previous user has ended.</param>
    /// <param name="sandbox">If set, the helper runs there.</param>
    public HelperClient(
        string folder, bool isLogged, Task folderFree, Func<long> spareBytes, IProcessSandbox? sandbox = null)
    {
        (_spareBytes, Extents) = (spareBytes, new(CallExtentsAsync, () => _usage.Item1, TimeProvider.System.GetUtcNow));
        Extents.IsConfined = sandbox is not null;
        _process = Task.Run(async () =>
        {
            await folderFree;
            return IsDisposed ? throw Closed() : await HelperProcess.StartAsync(folder, isLogged, sandbox, WantRound);
        });
        Ended = SuperviseAsync();
    }

    public long BytesMax { get; set; } = VolumeState.DefaultBytesMax;

    /// <summary>A helper that takes longer over a round is killed, since it holds back all of the app's output. A round
    /// can wait for one slow operation, such as shortening a large file.</summary>
    public TimeSpan RoundWaitMax { get; init; } = TimeSpan.FromMinutes(5);

    public Action? OnRoundWanted { get; set; }

    public ExtentClient Extents { get; }

    public VolumeReply Last => _last.Item1;

    /// <summary>It never fails.</summary>
    public Task Ended { get; }

    bool IsDisposed => _disposed.Task.IsCompleted;

    public async Task<int> ProcessIdAsync() => (await _process).Id;

    /// <param name="descriptor">It is closed in any case.</param>
    public Task<VolumeAnswer> CallAsync(
        VolumeVerb verb, ReadOnlyMemory<byte> body = default, SafeFileHandle? descriptor = null)
        => _requests.RunAsync(async () =>
        {
            using var passed = descriptor;
            var answer = await ExchangeAsync(verb, process =>
            {
                if (passed is not null)
                    process.Pass(passed);
                var request = new VolumeRequest(verb, BytesMax, MeasureSpareIfDue())
                { Shares = Extents.Source is not null };
                return process.Requests.CallAsync(request, body);
            });
            (_last, _usage) = (new(answer.Reply), new(answer.Reply.Usage));
            return Accept(answer);
        });

    public Task<VolumeAnswer> ReadSnapshotAsync(VolumeVerb verb) => _snapshots.RunAsync(async ()
        => Accept(await ExchangeAsync(verb, process => process.Snapshots.CallAsync(new(verb, 0, null), default))));

    /// <summary>Makes a request whose content flows through a socket of its own.</summary>
    /// <returns>False if there was no file to read.</returns>
    public async Task<bool> TransferAsync(VolumeVerb verb, string path, Stream content)
    {
        var (ours, theirs) = Descriptors.SocketPair(isStream: true);
        await using var socket = VolumeChannel.StreamOf(ours);
        var call = CallAsync(verb, VolumeJson.Encode(path), theirs);
        try
        {
            var isUpload = verb is VolumeVerb.Import or VolumeVerb.WriteFile;
            await (isUpload ? UploadAsync(content, socket) : socket.CopyToAsync(content));
        }
        catch
        {
            // The helper would take the closed socket for the end of the content.
            Dispose();
            await Task.WhenAll(call, Ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        return VolumeJson.Decode<bool>((await call).Body);
    }

    public void Dispose() => _disposed.TrySetResult();

    TimeSpan WaitMaxOf(VolumeVerb verb) => verb switch
    {
        VolumeVerb.FirstChanges or VolumeVerb.NextChanges or VolumeVerb.Status or VolumeVerb.Attach
            or VolumeVerb.Detach => RoundWaitMax,
        // A client sets their pace.
        VolumeVerb.Import or VolumeVerb.Export => Timeout.InfiniteTimeSpan,
        // These may copy, sync or rehash all of the content.
        _ => RoundWaitMax * (1 + (Math.Max(BytesMax, Last.State.Bytes) / BytesPerRoundWait)),
    };

    static DatabaseException Closed() => new(DatabaseFault.Closed, "this node's copy of the volume has been closed");

    /// <summary>Only the node knows whether damage may be temporary.</summary>
    VolumeAnswer Accept(VolumeAnswer answer)
    {
        if (!answer.Reply.IsRefused)
            return answer;
        var (code, message) = VolumeJson.Decode<VolumeRefusal>(answer.Body);
        throw code == Refusal.DiskFull ? DatabaseException.DiskFull()
            : code != UnreadableExtentException.Code ? new Refusal(code, message)
            : _damage?.Copy() ?? DatabaseException.Damaged(message);
    }

    Task<VolumeAnswer> CallExtentsAsync(byte[] request, ReadOnlyMemory<byte> chunk)
        => _snapshots.RunAsync(async () =>
        {
            var answer = Accept(await ExchangeAsync(VolumeVerb.Extents,
                process => process.Snapshots.CallAsync(new(VolumeVerb.Extents, 0, null), chunk, request)));
            _usage = new(answer.Reply.Usage);
            return answer;
        });

    async Task<ReadOnlyMemory<byte>> FetchAsync(string key, Task helperEnded)
    {
        var read = Extents.FetchAsync(key);
        if (await Task.WhenAny(read, helperEnded) != read)
            throw Closed();
        _damage = read.Exception?.InnerException as DatabaseException;
        return await read;
    }

    /// <summary>If the helper stops reading, its reply says why.</summary>
    static async Task UploadAsync(Stream content, NetworkStream socket)
    {
        var buffer = new byte[TransferBytes];
        while (await content.ReadAsync(buffer) is > 0 and var count)
        {
            try
            {
                await socket.WriteAsync(buffer.AsMemory(0, count));
            }
            catch (IOException)
            {
                return;
            }
        }
        socket.Close();
    }

    async Task<VolumeAnswer> ExchangeAsync(
        VolumeVerb verb, Func<HelperProcess, Task<VolumeAnswer>> exchange)
    {
        // A late reply must not be taken for that of the next request.
        var process = _timeout is { } earlier ? throw earlier.Copy() : await _process;
        try
        {
            return IsDisposed ? throw Closed() : await exchange(process).WaitAsync(WaitMaxOf(verb));
        }
        catch (TimeoutException)
        {
            // Its end is not awaited, since a process that waits for a failed disk cannot be killed.
            process.Dispose();
            throw _timeout = DatabaseException.Unavailable(
                $"its helper process did not answer for {WaitMaxOf(verb).TotalSeconds:0} s; check this node's disk");
        }
        catch (Exception)
        {
            // Half an exchange leaves the channel useless.
            process.Dispose();
            throw IsDisposed ? Closed() : (await process.Ended).Copy();
        }
    }

    long? MeasureSpareIfDue()
    {
        if (Stopwatch.GetElapsedTime(_measured) < SpareAgeMax)
            return null;
        _measured = Stopwatch.GetTimestamp();
        return Math.Min(_spareBytes(), long.MaxValue / 2);
    }

    void WantRound()
    {
        if (!IsDisposed)
            OnRoundWanted?.Invoke();
    }

    async Task SuperviseAsync()
    {
        if (!(await Task.WhenAny(_process).ConfigureAwait(false)).IsCompletedSuccessfully)
            return;
        var process = await _process;
        var feed = ObjectFeed.RunAsync(process.Objects, key => FetchAsync(key, process.Ended));
        using (process)
            await Task.WhenAny(process.Ended, _disposed.Task).ConfigureAwait(false);
        await Task.WhenAll(process.Ended, feed).ConfigureAwait(false);
    }
}

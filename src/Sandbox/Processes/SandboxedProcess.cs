using System.Net;
using System.Net.Sockets;

namespace QuilActors.Sandbox;

/// <inheritdoc cref="ISandboxedProcess"/>
sealed class SandboxedProcess : ISandboxedProcess
{
    static readonly TimeSpan AcceptPause = TimeSpan.FromMilliseconds(100);

    readonly Dictionary<int, Socket> _listeners = [];

    // Not disposed, because a process may be killed again after its end. It has no timer to release.
    readonly CancellationTokenSource _killed = new();
    readonly StandardStreams _streams;
    readonly BrokerClient _broker;
    readonly OutboundRelay? _relay;
    Task _filesReleased = Task.CompletedTask;
    volatile bool _hasDamagedFiles;

    /// <summary>Starts the command, and takes over the prepared sandbox.</summary>
    public SandboxedProcess(BrokerProcess broker, PreparedSandbox sandbox, OutboundAccess? outbound)
    {
        Sandbox = sandbox;
        _streams = new(sandbox.Spec, sandbox.Owner);
        _broker = new(broker, sandbox.Plan, _streams);
        if (outbound is not null && sandbox.Plan.IsIsolated && sandbox.Spec.Inside is null)
            _relay = new(_broker, sandbox.Names, outbound, sandbox.Spec, _streams.Note);
        Started = StartAsync();
        Exited = WaitAsync();
        Removed = RemoveAsync();
    }

    /// <summary>Fails with a <see cref="Refusal"/> if the sandbox could not be set up.</summary>
    public Task Started { get; }

    public Task<ProcessExit> Exited { get; }

    /// <summary>Completes when its files are deleted too.</summary>
    public Task Removed { get; }

    public PreparedSandbox Sandbox { get; }

    public SandboxUsage Usage => _broker.Usage;

    public async Task<Stream?> ConnectAsync(int port, CancellationToken cancel)
    {
        Socket? socket = null;
        try
        {
            // Many servers trust clients on their loopback interface, which no published port reaches under Docker.
            var (kind, target) = Sandbox.Spec is { Container.IsService: true, Host.Number: var number }
                ? (BrokerVerb.HubSocket, new(StackHost.AddressOf(number), port))
                : (BrokerVerb.TcpSocket, Sandbox.Ports[port]);
            socket = await _broker.SocketAsync(kind, cancel);
            if (kind == BrokerVerb.TcpSocket && Sandbox.ClientAddress is { } client)
                BindAddress(socket, client);
            await socket.ConnectAsync(target, cancel);
            return StreamOf(socket);
        }
        catch (Exception fault) when (fault is SocketException or OperationCanceledException)
        {
            socket?.Dispose();
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }

    public async Task<Stream?> AcceptAsync(int port, CancellationToken cancel)
    {
        while (_listeners.TryGetValue(port, out var listener))
        {
            try
            {
                return StreamOf(await listener.AcceptAsync(cancel));
            }
            catch (Exception fault) when (fault is SocketException or ObjectDisposedException)
            {
                if (_broker.Exited.IsCompleted)
                    return null;
                await Task.Delay(AcceptPause, cancel);
            }
        }
        return null;
    }

    public Task<IReadOnlyList<WrittenFolder>> FindWrittenAsync(IReadOnlyList<string> ignored)
        => Blocking.RunAsync(new WrittenFiles(Sandbox.Spec, Sandbox.Plan, ignored).Find);

    public void DrainOutput() => _streams.Drain();

    public void Terminate() => _broker.Tell(BrokerVerb.Terminate);

    public void Kill()
    {
        _killed.Cancel();
        _broker.Tell(BrokerVerb.Kill);
    }

    /// <summary>Kills it so that it is restarted, whatever its policy.</summary>
    public Task KillForDamageAsync()
    {
        _hasDamagedFiles = true;
        Kill();
        return Exited;
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await Exited;
    }

    /// <summary>With <c>IP_BIND_ADDRESS_NO_PORT</c>, since a bind cannot reuse ports in TIME_WAIT.</summary>
    static void BindAddress(Socket socket, IPAddress address)
    {
        const int ipLevel = 0, noPort = 24;
        socket.SetRawSocketOption(ipLevel, noPort, BitConverter.GetBytes(1));
        socket.Bind(new IPEndPoint(address, 0));
    }

    static NetworkStream StreamOf(Socket socket)
    {
        socket.NoDelay = true;
        return new(socket, ownsSocket: true);
    }

    async Task StartAsync()
    {
        try
        {
            foreach (var port in Sandbox.Spec.Inside is null ? Sandbox.Spec.Listeners : [])
                _listeners[port] = await _broker.ListenAsync(Sandbox.Ports[port], _killed.Token);
            if (_relay is not null)
                await _relay.StartAsync(_killed.Token);
            if (await _broker.TryStartAsync())
                return;
        }
        catch (SocketException fault)
        {
            Kill();
            if (await _broker.Exited is { Cause: ExitCause.Stopped })
                throw new Refusal(Refusal.Unavailable, $"cannot listen inside the sandbox: {fault.Message}");
        }
        throw new Refusal(Refusal.Unavailable, $"the process {(await _broker.Exited).Message}");
    }

    async Task<ProcessExit> WaitAsync()
    {
        await Task.WhenAll(Started, _streams.RunAsync(_broker.Exited, _killed.Token))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var exit = await _broker.Exited;
        OfferFiles(exit);
        _streams.Dispose();
        foreach (var listener in _listeners.Values)
            listener.Dispose();
        if (_hasDamagedFiles)
            return new(ExitCause.SandboxLost, exit.Code, $"was killed, because {TreeCheck.Finding}");
        if (exit is { IsSuccess: false, Cause: ExitCause.Exited or ExitCause.SandboxLost } && OperatingSystem.IsLinux())
            Sandbox.SuspectArchives();
        if (Sandbox.WasCrowdedOut)
        {
            return new(ExitCause.MemoryLimit, exit.Code, "was killed because the apps of its node together ran out of "
                + "memory; lower their limits, or add memory");
        }
        return Sandbox.RanOutOfMemory || (_streams.ReportedFullHeap && exit is { Cause: ExitCause.Exited, Code: > 0 })
            ? Sandbox.Plan.Exceeded(ExitCause.MemoryLimit, exit.Code) : exit;
    }

    /// <summary>After a failed setup, they may be incomplete, or still be with the sandbox before this one.</summary>
    void OfferFiles(ProcessExit exit)
    {
        var hasFiles = Sandbox.Plan.EarlierChanges is { } earlier
            ? !Directory.Exists(earlier) : Started.IsCompletedSuccessfully;
        if (!hasFiles || Sandbox.Spec.KeptFiles is not { } kept)
            return;
        kept.MountPoint = Sandbox.Spec.MountPoint;
        // With files above the limit, every further start would be killed too.
        _filesReleased = kept.HoldAsync(
            exit.Cause == ExitCause.DiskLimit ? null : Path.Join(Sandbox.Plan.Folder, LaunchPlan.Changes));
    }

    async Task RemoveAsync()
    {
        await Exited;
        // Its successor needs the addresses in the hub.
        var closed = _relay?.DisposeAsync().AsTask() ?? Task.CompletedTask;
        await _filesReleased;
        if (Sandbox.Spec.OnDiscarded is { } report
            && await FindWrittenAsync(Sandbox.Spec.Unreported()) is [_, ..] written)
            report(written);
        await Blocking.RunAsync(Sandbox.Dispose);
        await closed;
    }
}

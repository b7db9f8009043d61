using System.Net;
using System.Net.Sockets;
using QuilActors.Crypto.Linux;

namespace QuilActors.Sandbox;

/// <summary>The node's end of one sandbox's channel. Thread-safe.</summary>
sealed class BrokerClient
{
    readonly Queue<TaskCompletionSource<BrokerMessage?>> _waiting = [];
    readonly Lock _sending = new();
    readonly BrokerChannel _channel;
    bool _hasEnded;
    int? _group;

    public BrokerClient(BrokerProcess broker, LaunchPlan plan, StandardStreams streams)
    {
        _channel = broker.Open(plan, streams.SandboxEnds);
        Exited = WaitAsync(broker, plan);
    }

    public Task<ProcessExit> Exited { get; }

    public SandboxUsage Usage { get; private set; } = new();

    /// <summary>False if the sandbox has ended instead.</summary>
    public async Task<bool> TryStartAsync() => (_group = (await AskAsync(BrokerVerb.Start))?.Read<int>()) is not null;

    /// <returns>Why the kernel refuses, or null.</returns>
    public async Task<string?> TryRedirectAsync(CancellationToken cancel)
        => await AskAsync(BrokerVerb.Redirect).WaitAsync(cancel) is { Body: [_, ..] } no ? no.Read<string>() : null;

    public void Tell(BrokerVerb verb) => _channel.Send(verb);

    /// <summary>A new socket in the sandbox's network.</summary>
    /// <exception cref="SocketException">The sandbox has ended.</exception>
    public async Task<Socket> SocketAsync(BrokerVerb kind, CancellationToken cancel)
    {
        if (await AskAsync(kind).WaitAsync(cancel) is not { Handles: [var handle] })
            throw new SocketException((int)SocketError.NetworkDown);
        var socket = new SafeSocketHandle(handle.DangerousGetHandle(), ownsHandle: true);
        handle.SetHandleAsInvalid();
        return new(socket);
    }

    public Task<Socket> ListenAsync(IPEndPoint at, CancellationToken cancel) => BindAsync(
        at.AddressFamily == AddressFamily.InterNetwork ? BrokerVerb.TcpSocket : BrokerVerb.Tcp6Socket, at, cancel);

    /// <summary>A TCP socket also listens.</summary>
    public async Task<Socket> BindAsync(BrokerVerb kind, IPEndPoint at, CancellationToken cancel)
    {
        var socket = await SocketAsync(kind, cancel);
        try
        {
            socket.Bind(at);
            if (kind != BrokerVerb.UdpSocket)
                socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    Task<BrokerMessage?> AskAsync(BrokerVerb request)
    {
        var reply = new TaskCompletionSource<BrokerMessage?>(TaskCreationOptions.RunContinuationsAsynchronously);
        // Sending can block until replies are read, so the reader must not need this lock.
        lock (_sending)
        {
            lock (_waiting)
            {
                if (_hasEnded)
                    return Task.FromResult<BrokerMessage?>(null);
                _waiting.Enqueue(reply);
            }
            _channel.Send(request);
        }
        return reply.Task;
    }

    async Task<ProcessExit> WaitAsync(BrokerProcess broker, LaunchPlan plan)
    {
        var exit = await Blocking.RunAsync(ReadToExit);
        _channel.Dispose();
        lock (_waiting)
        {
            _hasEnded = true;
            while (_waiting.TryDequeue(out var reply))
                reply.SetResult(null);
        }
        if (exit is not null)
            return exit;
        // Without a PID namespace, processes outlive their broker.
        if (!plan.IsIsolated && _group is { } group)
            NativeProcesses.Kill(-group);
        return new(ExitCause.SandboxLost, 137, $"lost its sandbox, because the broker ended ({await broker.Ended})");
    }

    ProcessExit? ReadToExit()
    {
        foreach (var message in _channel.Receive())
        {
            switch (message.Verb)
            {
                case BrokerVerb.Exit:
                    return message.Read<ProcessExit>();
                case BrokerVerb.Usage:
                    Usage = message.Read<SandboxUsage>();
                    break;
                default:
                    lock (_waiting)
                        _waiting.Dequeue().SetResult(message);
                    break;
            }
        }
        return null;
    }
}

using System.Net;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Protocols.Wire;

namespace QuilActors.Host.Net;

/// <summary>Keeps a reservation at one relay and accepts its circuits, until the transport is disposed.</summary>
/// <param name="report">Called when <see cref="Problem"/> changes.</param>
sealed class RelayClient(TcpTransport transport, Multiaddr relay, Action<string?> report)
{
    /// <summary>Far below the usual lifetime of a reservation, so the two clocks need not agree.</summary>
    static readonly TimeSpan RenewInterval = TimeSpan.FromMinutes(1);
    static readonly ExponentialBackoff Pauses = new(NetLimits.RedialMin, TimeSpan.FromSeconds(5));

    volatile string? _problem = $"relay {relay}: no reservation yet";
    TimeSpan _retry = Pauses.First;

    /// <summary>Null while the reservation is usable.</summary>
    public string? Problem => _problem;

    public void Start() => transport.Track(() => RunAsync(transport.Stopping));

    async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            var problem = "the connection ended; reconnecting";
            try
            {
                var connection = await RelayDialer.DialAsync(transport, relay, stop);
                await KeepAsync(new RelayLink(transport, connection, RelayMessage.StopId));
            }
            catch (IOException e)
            {
                problem = $"{e.Message}; check that it runs, and that this is the port of its quil.p2p.relay.listen";
            }
            if (!stop.IsCancellationRequested)
                Report(problem);
            await Task.Delay(NextRetry(), transport.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    async Task KeepAsync(RelayLink link)
    {
        var serving = link.ServeAsync(
            TransportLimits.YamuxStreamsMax, (stream, deadline) => AcceptAsync(link, stream, deadline));
        try
        {
            while (!serving.IsCompleted)
            {
                var wait = await TryReserveAsync(link) ? RenewInterval : NextRetry();
                await serving.WaitAsync(wait, transport.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
        finally
        {
            link.Connection.Close("no reservation");
            await serving;
        }
    }

    /// <summary>A late answer leaves the circuits open, since the multiplexer detects a dead connection.</summary>
    async Task<bool> TryReserveAsync(RelayLink link)
    {
        using var deadline = new CancellationTokenSource(TransportLimits.NegotiationDeadline, transport.Time);
        await using var stream = link.Open(RelayMessage.HopId);
        try
        {
            var answer = await RelayDialer.AskAsync(stream, new RelayMessage(RelayMessageKind.Reserve), deadline.Token);
            Report(ProblemOf(answer));
            if (answer.Status != RelayStatus.Ok)
                return false;
            _retry = Pauses.First;
            return true;
        }
        catch (OperationCanceledException)
        {
            Report("no answer in time");
            return false;
        }
    }

    string? ProblemOf(RelayMessage answer) => answer switch
    {
        { Status: RelayStatus.PermissionDenied } => "it does not serve this node; add the node to the relay's account "
            + $"with `quil storage add`, or add {transport.Self} to its quil.p2p.relay.allow",
        { Status: RelayStatus.Ok, IsLimited: true }
            => "it limits the duration or bytes of circuits, which interrupts transfers; use a relay without limits",
        _ => answer.Refusal,
    };

    async Task AcceptAsync(RelayLink link, RelayStream stream, CancellationToken deadline)
    {
        var request = await stream.ReceiveAsync(deadline);
        if (RelayMessage.ReadStop(request) is not { Peer: { } source })
        {
            await stream.SendLastAsync(RelayMessage.Answer(RelayStatus.MalformedMessage).EncodeStop(), deadline);
            return;
        }
        await stream.SendAsync(RelayMessage.Answer(RelayStatus.Ok).EncodeStop(), deadline);
        var from = IPAddress.Parse(link.Connection.RemoteAddress.Host);
        if (transport.TryAcceptCircuit(stream, RelayDialer.RemoteOf(link, relay), from, source))
            await stream.Closed;
    }

    TimeSpan NextRetry()
    {
        var wait = _retry;
        _retry = Pauses.After(wait);
        return wait * (1 + Random.Shared.NextDouble() / 4);
    }

    void Report(string? cause)
    {
        var problem = cause is null ? null : $"relay {relay}: {cause}";
        if (problem == _problem)
            return;
        _problem = problem;
        report(problem);
    }
}

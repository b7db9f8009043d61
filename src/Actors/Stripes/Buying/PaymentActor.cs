using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>/user/storage/payments: passes this member's reads and its jobs' payments to the steward, and at the
/// steward hands them to the <see cref="VoucherPayer"/>. No read waits for it.</summary>
sealed class PaymentActor : ReceiveActor, IWithTimers
{
    readonly StorageScope _scope;
    readonly IStewardPorts _ports;
    readonly StewardDirectory _directory;
    readonly VoucherPayer _payer;
    readonly ReadMeter _meter = new();

    PaymentActor(StorageScope scope, IStewardPorts ports, StewardDirectory directory, VoucherPayer payer)
    {
        (_scope, _ports, _directory, _payer) = (scope, ports, directory, payer);
        Receive<ReadReport>(read =>
        {
            if (_meter.Add(read, directory.Members))
                Report();
            else if (!Timers.IsTimerActive(nameof(ReportDue)))
                Timers.StartSingleTimer(nameof(ReportDue), new ReportDue(), ports.Tuning.RoundInterval);
        });
        Receive<ReportDue>(_ => Report());
        Receive<PayForWork>(work => Background.Pipe(() => AskStewardAsync(new PaymentRequest([], work)), Sender,
            success: static answer => answer ?? WorkPayment.Unavailable, failure: static _ => WorkPayment.Unavailable));
        Receive<RequestReceived>(request => Background.Pipe(() => ServeAsync(request), Sender));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(StorageScope scope, IStewardPorts ports, StewardDirectory directory, VoucherPayer payer)
        => NodeProps.Of(() => new PaymentActor(scope, ports, directory, payer));

    protected override void PreStart() => _scope.Net.Tell(PeerProtocols.Payments.ServedBy(Self));

    void Report()
    {
        if (_meter.Take() is [_, ..] reads)
            Background.Run(() => ReportAsync(reads));
    }

    /// <summary>Reads that no steward has counted join the next report.</summary>
    async Task ReportAsync(List<ReadReport> reads)
    {
        if (await AskStewardAsync(new PaymentRequest(reads)) is { State: PaymentState.Unavailable })
            reads.ForEach(read => _meter.Add(read, _directory.Members));
    }

    /// <returns>Null if the outcome is unknown.</returns>
    async Task<WorkPayment?> AskStewardAsync(PaymentRequest request)
        => _directory.Elected is not { } steward ? WorkPayment.Unavailable
            : steward == _ports.Key ? await _payer.ServeAsync(request)
            : await PeerProtocols.Payments.AskAsync(
                _scope.Net, PeerId.FromEd25519(steward.ToArray()), request, Deadlines.Shards);

    async Task<object> ServeAsync(RequestReceived received)
        => await _directory.IsFromMemberAsync(received) && PaymentRequest.Decode(received.Payload.Span) is { } request
            ? new SendResponse((await _payer.ServeAsync(request)).Encode())
            : new RefuseRequest("not a member's request");

    sealed record ReportDue;
}

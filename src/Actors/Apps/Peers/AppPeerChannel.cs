using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>Both ends of the request/response protocol between app runtimes. Messages are sealed with the cluster key,
/// like those of the service table. Thread-safe.</summary>
sealed class AppPeerChannel(
    ActorSystem system, ServicesSettings node, IActorRef os, AppMembers members, AppActivity activity,
    Func<MemberReport> report) : IAppPeers, IMemberDirectory
{
    /// <summary>Apps get half of what may be in flight to a peer, so that they cannot stall replication.</summary>
    static readonly SlotLimits PerPeer = new(
        NetLimits.RequestsPerPeerMax / 2, NetLimits.RequestsPerPeerMax / 2, NetLimits.RequestBytesPerPeerMax / 2);

    static readonly TimeSpan LivenessPoll = TimeSpan.FromMilliseconds(250);

    static readonly TimeSpan LoanTime = TimeSpan.FromSeconds(30);

    readonly ConcurrentDictionary<Bytes32, SlotGate> _inFlight = [];
    readonly ConcurrentDictionary<Bytes32, MemberReport> _reports = [];
    int _loans;

    public IReadOnlyList<Bytes32> InReach => members.All.Where(static one => one.IsActive && one.RunsApps)
        .Select(static one => one.Key).DefaultIfEmpty(members.Self).ToArray();

    public AppMember? Find(Bytes32 key)
        => members.All.FirstOrDefault(one => one.Key == key && one.IsCurrent && node.Ports.Keys.Trusts(key));

    public Task<IReadOnlyList<AppMember>> FetchAsync() => members.FetchAsync();

    public Task<ReportingMember[]> CollectReportsAsync() => Task.WhenAll(members.All
        .Where(static one => one.IsActive && one.IsConnected).OrderBy(static one => one.Name, StringComparer.Ordinal)
        .Select(ReportOfAsync));

    public Task BorrowReservesAsync() => Task.WhenAll(
        InReach.Union([members.Self]).Select(one => AskAsync(one, new() { LendReserve = true }, Deadlines.Replica)));

    public async Task<bool> AskToDialAsync(Bytes32 member, TimeSpan timeout)
        => await AskAsync(member, new AppPeerMessage { DialBack = true }, timeout) is not null;

    public async Task<PeerResponse?> AskAsync(
        Bytes32 member, DeployedApp app, string className, ReadOnlyMemory<byte> payload, TimeSpan timeout)
    {
        var request = new AppPeerMessage
        {
            Actor = new(app.Name, app.Serial, app.Revision, className),
            Payload = payload,
        };
        return await AskAsync(member, request, timeout) is { } response ? new PeerResponse(response.Payload) : null;
    }

    /// <returns>Null if there was no valid response.</returns>
    public async Task<AppPeerMessage?> AskAsync(Bytes32 member, AppPeerMessage request, TimeSpan timeout)
    {
        timeout = TimeSpan.FromTicks(Math.Clamp(timeout.Ticks, 1, NetLimits.ResponseDeadline.Ticks));
        if (member == members.Self)
            return await HandleAsync(member, request, timeout);
        // The connection to a silent peer would time out much later.
        var sent = SendAsync(member, request, timeout);
        while (await Task.WhenAny(sent, system.Delay(LivenessPoll)) != sent)
        {
            if (!members.IsConnected(member))
                return null;
        }
        return await sent;
    }

    /// <returns>The message for the request's sender.</returns>
    public async Task<object> ServeAsync(RequestReceived received)
    {
        if (received.From.Ed25519Key() is not { } key || Find(key) is null
            || Open(received.Payload, received.From) is not { } request)
            return new RefuseRequest("not a valid request of a member");
        return await HandleAsync(key, request, NetLimits.ResponseDeadline) is { } response
            ? new SendResponse(Seal(response)) : new RefuseRequest("the request cannot be served now");
    }

    /// <summary>For a member that is too busy to answer, its last report counts.</summary>
    async Task<ReportingMember> ReportOfAsync(AppMember member)
    {
        if (member.RunsApps
            && await AskAsync(member.Key, new() { GetReport = true }, Deadlines.Replica) is { Report: { } newest })
            _reports[member.Key] = newest;
        return new(member.Name, member.Key == members.Self, _reports.GetValueOrDefault(member.Key));
    }

    async Task<AppPeerMessage?> SendAsync(Bytes32 member, AppPeerMessage request, TimeSpan timeout)
    {
        using var slot = await _inFlight.GetOrAdd(member, _ => new SlotGate(system, PerPeer))
            .EnterAsync(request.Actor?.App ?? "", request.Payload.Length);
        if (slot is null)
            return null;
        var peer = PeerId.FromEd25519(member.ToArray());
        return await PeerProtocols.Apps.AskAsync(node.Net, peer, Seal(request), timeout, Deadlines.Replica) is { } box
            ? Open(box, peer) : null;
    }

    async Task<AppPeerMessage?> HandleAsync(Bytes32 from, AppPeerMessage request, TimeSpan timeout)
    {
        var directory = node.Ports.Apps!.Directory;
        switch (request)
        {
            case { GetLog: { } log } when directory.IsComplete:
                return new AppPeerMessage { Log = activity.ReadLog(log) };
            case { GetUsage: { } app } when directory.IsComplete:
                return new AppPeerMessage { Usage = activity.Usage(app) };
            case { GetReport: true }:
                return new AppPeerMessage { Report = report() };
            case { Actor: { } to } when directory.Find(to.App)?.Revision >= to.Revision:
                var message = new ToAppChild(to.App, to.Serial, to.Class, new PeerRequest(from, request.Payload));
                return await os.TryAsk(message, timeout) is PeerResponse response
                    ? new AppPeerMessage { Payload = response.Payload } : null;
            case { DialBack: true } when node.Ports.Apps.DialMemberAsync is { } dial:
                await dial(from);
                return new AppPeerMessage();
            case { LendReserve: true }:
                Background.OfNode(system).Run(LendReserveAsync);
                return new AppPeerMessage();
            default:
                return null;
        }
    }

    async Task LendReserveAsync()
    {
        var loan = Interlocked.Increment(ref _loans);
        node.Ports.Blobs.LendsReserve = true;
        await system.Delay(LoanTime);
        node.Ports.Blobs.LendsReserve &= loan != Volatile.Read(ref _loans);
    }

    byte[] Seal(AppPeerMessage message)
        => node.Account.Wrap(message.Encode(), node.Ports.Identity.PeerId, node.Ports.RandomBytes.Invoke);

    AppPeerMessage? Open(ReadOnlyMemory<byte> box, PeerId from)
        => node.Account.Unwrap(box.Span, from) is { } plain ? AppPeerMessage.Decode(plain) : null;
}

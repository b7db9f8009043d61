using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Finds and asks the steward: of the active members that answer, the first by key that is eligible, or else
/// the first. Members may disagree about it, which only duplicates work. Thread-safe.</summary>
/// <param name="local">This member's <see cref="StewardActor"/>.</param>
sealed class StewardDirectory(StorageScope scope, IActorRef local)
{
    static readonly StewardRequest Probe = new(StewardOrders.None, []);

    volatile Election? _last;
    volatile int _members;

    /// <summary>The winner of the last election.</summary>
    public Bytes32? Elected => _last?.Member;

    /// <summary>The number of active members at the last election.</summary>
    public int Members => _members;

    Bytes32 Own => scope.Ports.Identity.PublicKey;

    public async Task<MembershipStatus> MembersAsync()
        => await scope.Consensus.TryAsk(GetMembers.Instance, Deadlines.Replica) as MembershipStatus
            ?? MembershipStatus.None;

    public async Task<bool> IsFromMemberAsync(RequestReceived received)
        => received.From.Ed25519Key() is { } sender && (await MembersAsync()).CurrentKeys.Contains(sender);

    /// <summary>Holds an election, and tells the local steward its result.</summary>
    /// <returns>The winner's report; null if no active member answers.</returns>
    public async Task<StewardReport?> ElectAsync(IReadOnlyList<SuspectPiece> suspects)
    {
        Election? winner = null;
        var members = (await MembersAsync()).ActiveKeys.Order().ToList();
        _members = members.Count;
        foreach (var member in members)
        {
            if (await AskAsync(member, Probe with { Suspects = suspects }) is { } report
                && (winner is null || report.IsEligible))
                winner = new Election(member, report);
            if (winner is { Report.IsEligible: true })
                break;
        }
        _last = winner;
        local.Tell(new StewardElected(winner?.Member == Own), ActorRefs.NoSender);
        return winner?.Report;
    }

    /// <returns>Null if no steward answers.</returns>
    public async Task<StewardReport?> AskAsync(StewardOrders orders)
    {
        var report = _last is { } known ? await AskAsync(known.Member, Probe) : null;
        report ??= await ElectAsync([]);
        return orders != StewardOrders.None && _last is { } elected
            ? await AskAsync(elected.Member, Probe with { Orders = orders })
            : report;
    }

    /// <summary>The response to another member's request.</summary>
    public async Task<object> ServeAsync(RequestReceived received)
        => await IsFromMemberAsync(received)
            && StewardRequest.Decode(received.Payload.Span) is { } request && await AskAsync(Own, request) is { } report
            ? new SendResponse(report.Encode())
            : new RefuseRequest("not a member's request, or the steward is busy");

    async Task<StewardReport?> AskAsync(Bytes32 member, StewardRequest request)
    {
        var timeout = request.Orders is StewardOrders.None or StewardOrders.Survey
            ? Deadlines.Replica : Deadlines.Files;
        if (member == Own)
            return await local.TryAsk(request, timeout) as StewardReport;
        return await PeerProtocols.Steward.AskAsync(scope.Net, PeerId.FromEd25519(member.ToArray()), request, timeout);
    }

    sealed record Election(Bytes32 Member, StewardReport Report);
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.OpenChain;

/// <summary>What the parties do beside leading and voting: they register, confirm seats, answer challenges, pay each
/// other, leave and return, and lose their disks.</summary>
sealed class Operators
{
    const ulong RequestFrames = 24;

    static readonly TimeSpan Poll = TimeSpan.FromSeconds(4), BackupAge = TimeSpan.FromSeconds(30),
        Absence = TimeSpan.FromSeconds(90);

    readonly ScenarioRun _run;
    readonly OpenNetwork _net;
    readonly OpenLedger _ledger;
    readonly Adversary _adversary;
    readonly SimRandom _random;
    readonly Dictionary<(Bytes32 Signer, RequestKind Kind, Bytes32 Subject), ulong> _expires = [];

    public Operators(ScenarioRun run, OpenNetwork net, Adversary adversary)
    {
        (_run, _net, _ledger, _adversary, _random) = (run, net, net.Ledger, adversary, run.World.Stream("operators"));
        net.Wiped += party => TryReplaceKey(party, new TimeReel(net.Checks.Final));
        run.World.Every(Poll, () =>
        {
            foreach (var replica in net.Replicas.Where(static one => one.Party.Node.IsUp && !one.IsTwin))
                SendRequests(replica);
        });
    }

    public void Pay()
    {
        if (AnyParty() is { Node.IsUp: true, Replicas: [var replica, ..], Owner: var owner }
            && replica.Reel.Head.State.Coins.FirstOrDefault(coin => coin.Owner == owner.Address) is { } coin)
            Submit(replica, owner, new Transfer(coin.Id, AnyParty().Owner.Address));
    }

    /// <summary>A validator leaves, and registers again later. It serves until its seats have changed.</summary>
    public void Leave()
    {
        var party = AnyParty();
        party.IsLeaving = true;
        _run.World.After(Absence, () => party.IsLeaving = false);
    }

    /// <summary>A validator notices that its disk is empty or old, and continues with a new signing key.</summary>
    public void LoseDisk()
    {
        var party = AnyParty();
        var backup = _random.Chance(0.5) ? party.Disk.Copy().Reel : null;
        _run.World.After(BackupAge, () =>
        {
            if (!_net.IsHealed && party.Node.IsUp && TryReplaceKey(party, backup ?? new TimeReel(_net.Checks.Final)))
                _net.Restart(party);
        });
    }

    /// <summary>A validator returns to a backup without noticing, which the protocol cannot make safe.</summary>
    public void RollBack()
    {
        var party = AnyParty();
        var backup = party.Disk.Copy();
        _run.World.After(BackupAge, () =>
        {
            _run.RecordFault($"{party.Node} returns to a backup and keeps its key");
            party.Disk = backup;
            if (party.Node.IsUp)
                _net.Restart(party);
        });
    }

    /// <summary>A third of the seats must not lose their keys, since only a recovery could then restore finality.
    /// </summary>
    bool TryReplaceKey(Party party, TimeReel reel)
    {
        var state = _net.Validators;
        var lost = state.Committee.Seats.Count(seat => IsLost(seat.Owner, seat.Key)) + state.Rotation.Winners.Count(
            owner => IsLost(owner, state.Registry.Find(owner)!.Key) || state.Rotation.Next?.Seat.Owner == owner);
        if (party.IsFounder || party.IsDishonest || lost > OpenLedger.Seats - Voter.QuorumSize(OpenLedger.Seats))
            return false;
        _run.RecordFault($"{party.Node} starts from frame {reel.Head.Number} with a new key");
        party.Disk = new ReplicaDisk(_ledger.NewKey(), reel);
        return true;

        bool IsLost(Bytes32 owner, Bytes32 key)
            => owner == party.Owner.Address || _net.OwnerOf(owner).Disk.Key.Public != key;
    }

    void SendRequests(Replica replica)
    {
        var (party, state) = (replica.Party, replica.Reel.Head.State);
        if (party.IsFounder && !state.Validators.IsScheduled)
            Submit(replica, party.Owner, new ConsensusVote(OpenLedger.Bond, OpenLedger.Bond));
        if (party.IsFounder || !state.Validators.IsScheduled)
            return;
        if (Registration(party, state.Validators.Registry.Find(party.Owner.Address)) is { } registration)
            Submit(replica, party.Owner, registration);
        if (state.Market.DealOf(_ledger.Account.Public, party.Owner.Public)?.OpenChallenge is { AwaitsSeed: false } open
            && open.Frame <= state.Final)
            Submit(replica, party.Owner, _ledger.Answer(open));
        if (party.IsDishonest && !(_adversary.MayGrow(state.Validators) && _adversary.MayGrow(_net.Validators)))
            return;
        foreach (var confirmation in state.Validators.ConfirmationsDue(party.Owner.Address))
            Submit(replica, party.Disk.Key, confirmation);
    }

    IMarketRequest? Registration(Party party, Validator? record)
    {
        var isActive = record?.Status == ValidatorStatus.Active;
        if (party.IsLeaving)
            return isActive ? new LeaveValidators(record!.Sequence) : null;
        if (record?.Status == ValidatorStatus.Slashed || (isActive && record!.Key == party.Disk.Key.Public))
            return null;
        return RegisterValidator.Create(_ledger.Genesis.Filter, party.Owner.Public, record?.Sequence ?? 0,
            party.Disk.Key.Seed, OpenLedger.Addresses, _ledger.Signatures);
    }

    /// <summary>A request is sent again only after it has expired.</summary>
    void Submit(Replica replica, SimKey signer, IRequestBody body)
    {
        var key = (signer.Address, body.Kind, (body as IMarketRequest)?.Subject ?? default);
        if (replica.Reel.Head.Number < _expires.GetValueOrDefault(key))
            return;
        var request = _ledger.Sign(body, signer, _expires[key] = replica.Reel.Head.Number + RequestFrames);
        replica.OnRequest(request);
        _net.Broadcast(replica, peer => peer.OnRequest(request));
    }

    Party AnyParty() => _net.Parties[_random.Below(_net.Parties.Count)];
}

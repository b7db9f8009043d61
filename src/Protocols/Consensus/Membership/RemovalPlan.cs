using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>What the removal of lost members needs next, or what prevents it.</summary>
enum RemovalStep
{
    /// <summary>A member to be removed still answers.</summary>
    Running,

    /// <summary>Acknowledged data may exist only on the lost disks.</summary>
    NoMajority,

    /// <summary>The survivor of two is not known to have caught up with the other.</summary>
    MayLackData,

    /// <summary>A survivor would miss the recovery.</summary>
    SurvivorAway,
    Revoke,
    Recover,
    AwaitRecovery,
    AwaitFinality,
    Done,
}

/// <summary>Removes lost members: it revokes their keys, and evicts them by a <see cref="Consensus.Recovery"/> if
/// finality has stopped. Each step follows from the present state alone, so a removal can be repeated. The survivor of
/// two is no majority and must evict first, which loses nothing if it has been part of every quorum.</summary>
/// <param name="Members">Each with the frame in which it entered its state.</param>
/// <param name="Recovery">The newest one that this node follows.</param>
sealed record RemovalPlan(
    IReadOnlyList<(Bytes32 Key, MemberState State, ulong Since)> Members, ulong Head, ulong Final, Recovery? Recovery)
{
    /// <summary>Finality that lags this far has stopped.</summary>
    public const ulong StallFrames = 64;

    /// <summary>The notice before an eviction. With several survivors, it outlasts the restart of one.</summary>
    const ulong AloneFrames = 16, SharedFrames = 60;

    /// <summary>The keys that the operator has named.</summary>
    public IReadOnlyList<Bytes32> Lost { get; init; } = [];

    public IReadOnlyCollection<Bytes32> Revoked { get; init; } = [];

    /// <summary>Including this node.</summary>
    public IReadOnlyCollection<Bytes32> Reachable { get; init; } = [];

    /// <summary>A quorum without this node may have acknowledged a write that it lacks.</summary>
    public bool MayLackData { get; init; }

    /// <summary>In ascending order. The first chooses among concurrent recoveries.</summary>
    public Bytes32[] Survivors => [.. Active.Where(key => !IsGone(key)).Order()];

    public IEnumerable<Bytes32> Running => Lost.Except(Revoked).Intersect(Reachable).Where(key => !IsEvicted(key));

    /// <summary>A recovery without the lost members is scheduled, or not final yet.</summary>
    public bool IsRecovering => Recovery is { } last && last.From > Final && !last.MemberKeys.Any(IsGone);

    Bytes32[] Active => [.. Members.Where(static one => one.State == MemberState.Active).Select(static one => one.Key)];

    /// <summary>The lost members whose votes finality may need.</summary>
    IEnumerable<Bytes32> LostVoters => Members
        .Where(one => IsGone(one.Key) && (one.State == MemberState.Active || one.Since > Final))
        .Select(static one => one.Key);

    bool NeedsRecovery => !IsRecovering && LostVoters.Any()
        && (Survivors.Length < Voter.QuorumSize(Active.Length) || Head > Final + StallFrames);

    public RemovalStep Next()
    {
        var isMajority = Survivors.Length > Active.Length / 2;
        if (Running.Any())
            return RemovalStep.Running;
        if (!isMajority && Active.Length > 2)
            return RemovalStep.NoMajority;
        if (NeedsRecovery && !isMajority && MayLackData)
            return RemovalStep.MayLackData;
        if (NeedsRecovery && Survivors.Except(Reachable).Any())
            return RemovalStep.SurvivorAway;
        if (isMajority && Lost.Except(Revoked).Any())
            return RemovalStep.Revoke;
        if (NeedsRecovery)
            return RemovalStep.Recover;
        if (Recovery?.From > Head)
            return RemovalStep.AwaitRecovery;
        // A server that was lost while it joined can still become active, by a request that it has left behind.
        var areOut = Members.Where(one => Lost.Contains(one.Key))
            .All(one => one.State is MemberState.Left or MemberState.Kicked && one.Since <= Final);
        return areOut ? RemovalStep.Done : RemovalStep.AwaitFinality;
    }

    public Recovery Propose(Bytes32 filter)
        => Recovery.After(Recovery, filter, Head + (Survivors.Length == 1 ? AloneFrames : SharedFrames), Survivors);

    /// <summary>Whether an active member may follow another one's recovery. It must evict exactly the revoked members,
    /// so that one member cannot take the chain from the others.</summary>
    public bool Allows(Recovery offered) => LostVoters.Any() && offered.MemberKeys.SequenceEqual(Survivors)
        && offered.Previous?.From == Recovery?.From && offered.From <= Head + (2 * SharedFrames);

    /// <summary>Whether a node that has missed a recovery may follow it now. Most of the remaining members must have
    /// sent it, as they would have to for a snapshot.</summary>
    public bool IsConfirmedBy(Bytes32 self, IEnumerable<Bytes32> senders)
        => Survivors.Except([self]).ToArray() is var others && others.Intersect(senders).Count() > others.Length / 2;

    /// <summary>Whether the head already shows the result of a recovery, because it came from a later snapshot.
    /// </summary>
    public bool Reflects(Recovery recovery) => recovery.From <= Head && !Members.Any(
        one => one.State == MemberState.Active && one.Since < recovery.From && !recovery.MemberKeys.Contains(one.Key));

    bool IsGone(Bytes32 key) => Lost.Contains(key) || Revoked.Contains(key);

    bool IsEvicted(Bytes32 key) => Recovery is { } last && !last.MemberKeys.Contains(key)
        && (last.From > Head || Members.Contains((key, MemberState.Evicted, last.From)));
}

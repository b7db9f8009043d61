using System.Collections.Immutable;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The rules for membership changes. A new node is admitted by more than two thirds of the members, copies
/// their data, and confirms. Changes take effect one at a time, once the frame that includes them is final, so the
/// majorities before and after a change always overlap. <see cref="MembershipStep"/> makes each change wait for the
/// data.</summary>
sealed class MemberRules(Genesis genesis, SignatureScheme signatures)
{
    /// <summary>The limit on pending changes. Once it is reached, a frame with a further request is invalid.</summary>
    internal const int WaitingMax = 4 * ConsensusLimits.MembersMax;

    readonly ulong _checkpoint = (ulong)genesis.Profile.CheckpointFrames;

    /// <summary>Whether a child of the parent may include this membership request.</summary>
    public bool IsValid(MemberOp op, FrameNode parent) => IsSigned(op) && IsAllowed(op, parent.State, parent.Number);

    /// <summary>Whether the request is well-formed and signed, regardless of the chain's state.</summary>
    public bool IsSigned(MemberOp op) => op.Filter == genesis.Filter && HasValidSubject(op)
        && signatures.Verify(op.PublicKey.ToArray(), op.SignedHash().ToArray(), op.Signature.Span);

    static bool HasValidSubject(MemberOp op) => op.Wish switch
    {
        MemberRequestKind.Join => true,
        MemberRequestKind.Admit or MemberRequestKind.Revoke => !op.Subject.IsZero,
        MemberRequestKind.Level => ChainLevel.Decode(op.Subject) > ChainLevel.Initial,
        _ => op.Subject.IsZero,
    };

    /// <summary>Whether this sponsor's admission of the key would have an effect after the head.</summary>
    public static bool IsWanted(Bytes32 sponsor, Bytes32 key, FrameNode head) => IsWanted(sponsor, key, head.State);

    /// <summary>Sponsors are counted only when one is added. If they became a quorum because another member left, one
    /// of them must repeat its admission.</summary>
    static bool IsWanted(Bytes32 sponsor, Bytes32 key, ChainState state)
        => NeedsAdmission(state.Ring.Find(Bytes32.Zero, ChainHashes.AddressOf(key)))
            && (state.PendingChanges.Admitted.GetValueOrDefault(sponsor) != key
                || HasQuorum(state.Ring, state.PendingChanges, key));

    static bool HasQuorum(ProverRing ring, PendingRingChanges moves, Bytes32 key)
    {
        var active = ring.Active(Bytes32.Zero);
        return active.Count(one => moves.Admitted.GetValueOrDefault(one.Address) == key) >= Voter.QuorumSize(
            active.Count);
    }

    /// <summary>Whether finality may still need this member's votes. The voters are those of a vote's source, so a
    /// member that pauses or leaves is needed until a checkpoint without it is final.</summary>
    internal static bool IsVoter(Bytes32 address, ChainState state)
        => state.Ring.Find(Bytes32.Zero, address) is { } member && member.Member.State switch
        {
            MemberState.Active => true,
            MemberState.Paused or MemberState.Leaving => state.Final < member.Since,
            _ => false,
        };

    /// <summary>Selects the membership requests that a child of the parent includes.</summary>
    /// <param name="known">Requests whose signatures have been verified.</param>
    public IReadOnlyList<MemberOp> Cut(FrameNode parent, IEnumerable<MemberOp> known)
        => [.. LevelVotes.OnlyWithQuorum(parent.State, [.. known.Where(op => IsAllowed(op, parent.State, parent.Number))
                .OrderBy(op => op.Address).ThenByDescending(op => op.Wish == MemberRequestKind.Level)
                .ThenByDescending(op => op.Frame)])
            .DistinctBy(op => op.Address).Take(FrameLimits.MemberOpsMax)];

    /// <summary>Selects the evidence of equivocation that a child of the parent includes.</summary>
    public IReadOnlyList<Evidence> Cut(FrameNode parent, IEnumerable<Evidence> known)
        => [.. known.Where(evidence => IsProved(evidence, parent.State))
            .OrderBy(evidence => evidence.Accused()).Take(FrameLimits.EvidenceMax)];

    /// <summary>Validates a frame's membership requests and evidence, and queues the resulting changes.</summary>
    /// <param name="parent">Its state determines which requests are allowed.</param>
    /// <param name="state">The frame's state.</param>
    internal FrameReject QueueChanges(FrameNode parent, FrameBody body, ref ChainState state)
    {
        var frame = parent.Number + 1;
        var waiting = state.PendingChanges.Waiting;
        Bytes32? last = null;
        foreach (var op in body.Members)
        {
            if (op.Address <= last || !IsValid(op, parent))
                return FrameReject.BadMembers;
            last = op.Address;
            waiting = waiting.Enqueue(
                new RingChange(frame, (RingChangeKind)op.Wish, op.PublicKey, op.Subject, op.Frame));
        }
        last = null;
        foreach (var evidence in body.Evidence)
        {
            if (!IsProved(evidence, parent.State) || evidence.Accused() is not { } accused || accused <= last)
                return FrameReject.BadEvidence;
            last = accused;
            // The next frame burns the bond.
            if (parent.State.Validators.IsOpen)
                continue;
            waiting = waiting.Enqueue(new RingChange(
                frame, RingChangeKind.Kick, parent.State.Ring.Find(Bytes32.Zero, accused)!.Member.PublicKey, default,
                0));
        }
        if (waiting != state.PendingChanges.Waiting)
            state = state.WithMembership(state.PendingChanges with { Waiting = waiting });
        return FrameReject.None;
    }

    /// <summary>Applies the timeouts, recoveries and finalized changes that are due at this frame.</summary>
    internal ChainState ApplyDueChanges(ChainState state, ulong frame)
    {
        var (ring, moves) = Expire(state.Ring, frame) is var left && left != state.Ring
            ? (left, state.PendingChanges) : (state.Ring, state.PendingChanges);
        if (genesis.Recoveries.FirstOrDefault(one => one.From == frame) is { } recovery)
            (ring, moves) = (Recover(ring, recovery, frame), moves with { Changed = frame });
        foreach (var past in state.Checkpoints.Where(past => past.At.Number > state.PendingChanges.Tallied
            && past.At.Number + (2 * _checkpoint) <= state.Final && past.IsFinal))
        {
            (ring, moves) = Tally(ring, moves with { Tallied = past.At.Number }, past, frame);
        }
        while (!moves.Waiting.IsEmpty && moves.Waiting.Peek() is var change && change.Frame <= state.Final)
        {
            var next = ApplyChange(ring, ref moves, change, frame);
            if (next is not null && ActiveMembersDiffer(ring, next))
            {
                if (moves.Changed > 0 && frame < moves.Changed + _checkpoint)
                    break;
                if (next.Active(Bytes32.Zero).Count == 0)
                    next = null;
                else
                    moves = moves with { Changed = frame };
            }
            moves = moves with { Waiting = moves.Waiting.Dequeue() };
            ring = next ?? ring;
        }
        return LevelVotes.Tally(
            ring == state.Ring && moves == state.PendingChanges ? state : state.WithMembership(ring, moves));
    }

    static bool ActiveMembersDiffer(ProverRing left, ProverRing right)
        => !left.Active(Bytes32.Zero).Select(member => member.Address).ToHashSet()
            .SetEquals(right.Active(Bytes32.Zero).Select(member => member.Address));

    /// <summary>Evicts all but the survivors, provided that at least one survivor is an active member.</summary>
    static ProverRing Recover(ProverRing ring, Recovery recovery, ulong frame)
    {
        var kept = recovery.MemberKeys.Select(ChainHashes.AddressOf).ToHashSet();
        var active = ring.Active(Bytes32.Zero).Select(static member => member.Address).ToList();
        if (!active.Exists(kept.Contains))
            return ring;
        foreach (var gone in active.Where(address => !kept.Contains(address)))
            ring = WithState(ring, gone, MemberState.Evicted, frame);
        return ring;
    }

    /// <summary>Removes members that did not confirm a join or leave, or resume, in time.</summary>
    ProverRing Expire(ProverRing ring, ulong frame)
    {
        foreach (var member in ring.All)
        {
            var since = frame - member.Since;
            var state = member.Member.State switch
            {
                MemberState.Paused when since > genesis.Profile.IdleFramesMax => MemberState.Evicted,
                MemberState.Joining or MemberState.Leaving when since > genesis.Profile.ConfirmFramesMax
                    => MemberState.Left,
                var same => same,
            };
            if (state != member.Member.State)
                ring = WithState(ring, member.Address, state, frame);
        }
        return ring;
    }

    /// <summary>Records who did not vote on a final checkpoint, and queues evictions for long silence.</summary>
    (ProverRing Ring, PendingRingChanges Moves) Tally(
        ProverRing ring, PendingRingChanges moves, RecordedCheckpoint past, ulong frame)
    {
        for (var place = 0; place < past.Voters.Length; place++)
        {
            var (address, key) = past.Voters[place];
            if (ring.Find(Bytes32.Zero, address) is not { Member.State: MemberState.Active } member)
                continue;
            var silence = past.Voted.Contains(place) ? 0 : member.Silence + 1;
            if (silence != member.Silence)
                ring = ring.WithFilterMember(address, known => known with { Silence = silence });
            if (silence * _checkpoint >= genesis.Profile.IdleFramesMax && !moves.IsWaiting(key))
            {
                moves = moves with
                {
                    Waiting = moves.Waiting.Enqueue(new RingChange(frame, RingChangeKind.Evict, key, default, 0)),
                };
            }
        }
        return (ring, moves);
    }

    /// <summary>Applies one change. Returns null if it has no effect on the ring.</summary>
    ProverRing? ApplyChange(ProverRing ring, ref PendingRingChanges moves, RingChange change, ulong frame)
    {
        var address = ChainHashes.AddressOf(change.PublicKey);
        var member = ring.Find(Bytes32.Zero, address);
        if (change.Step == RingChangeKind.Admit)
            return Admit(ring, ref moves, address, change.Subject, frame);
        if (change.Step == RingChangeKind.Revoke)
        {
            moves = RevocationVotes.Count(ring, moves, change);
            return null;
        }
        if (change.Step == RingChangeKind.Level)
        {
            moves = moves with { LevelVotes = moves.LevelVotes.SetItem(address, ChainLevel.Decode(change.Subject)) };
            return null;
        }
        if (member is null || (change.Step <= RingChangeKind.Admit && change.Asked <= member.Asked && member.Asked > 0))
            return null;
        var state = member.Member.State;
        MemberState? next = change.Step switch
        {
            RingChangeKind.Join when state == MemberState.Evicted => MemberState.Joining,
            RingChangeKind.ConfirmJoin when state == MemberState.Joining && MayConfirm(member, frame)
                => MemberState.Active,
            RingChangeKind.Leave when state == MemberState.Joining => MemberState.Left,
            RingChangeKind.Leave when state is MemberState.Active or MemberState.Paused => MemberState.Leaving,
            RingChangeKind.ConfirmLeave when state == MemberState.Leaving && MayConfirm(member, frame)
                => MemberState.Left,
            RingChangeKind.Pause when state == MemberState.Active => MemberState.Paused,
            RingChangeKind.Resume when state == MemberState.Paused => MemberState.Active,
            RingChangeKind.Evict when state == MemberState.Active && member.Silence > 0 => MemberState.Evicted,
            RingChangeKind.Kick when state != MemberState.Kicked => MemberState.Kicked,
            _ => null,
        };
        return next is null ? null : WithState(ring, address, next.Value, frame, change.Asked);
    }

    bool MayConfirm(RingMember member, ulong frame) => frame - member.Since >= genesis.Profile.ConfirmFramesMin;

    /// <summary>Records a sponsor's admission. The key may join once more than two thirds have admitted it.</summary>
    static ProverRing? Admit(ProverRing ring, ref PendingRingChanges moves, Bytes32 sponsor, Bytes32 key, ulong frame)
    {
        moves = moves with { Admitted = moves.Admitted.SetItem(sponsor, key) };
        var admitted = moves.Admitted;
        if (!NeedsAdmission(ring.Find(Bytes32.Zero, ChainHashes.AddressOf(key))) || !HasQuorum(ring, moves, key))
            return null;
        if (ring.All.Count >= ConsensusLimits.MembersMax)
        {
            var gone = ring.All.Where(member => member.Member.State >= MemberState.Left)
                .OrderBy(member => member.Since).FirstOrDefault();
            if (gone is null)
                return null;
            ring = ring.Without(gone.Address);
        }
        moves = moves with
        {
            Admitted = admitted.RemoveRange(admitted.Where(pair => pair.Value == key).Select(pair => pair.Key)),
        };
        return ring.With(ChainHashes.AddressOf(key), (shard, known) => RingMember.Of(new Member(
            shard, ChainHashes.AddressOf(key), key, frame, 0, MemberState.Joining, frame)) with
        {
            Since = frame,
            Asked = known?.Asked ?? 0,
        });
    }

    internal static bool NeedsAdmission(RingMember? member)
        => member is null or { Member.State: MemberState.Left or MemberState.Kicked };

    static ProverRing WithState(ProverRing ring, Bytes32 address, MemberState state, ulong frame, ulong asked = 0)
        => ring.With(address, (_, known) => known!.Having(known.Member with
        {
            State = state,
            // A joining member ranks after all existing members.
            JoinFrame = state == MemberState.Active && known.Member.State == MemberState.Joining
                ? frame : known.Member.JoinFrame,
            Seniority = state is MemberState.Left or MemberState.Kicked ? 0 : known.Member.Seniority,
        }) with
        { Since = frame, Silence = 0, MissRun = 0, Asked = Math.Max(asked, known.Asked) });

    /// <param name="head">The newest frame that is known.</param>
    bool IsAllowed(MemberOp op, ChainState state, ulong head)
    {
        if (state.Validators.IsOpen)
            return false;
        if (op.Filter != genesis.Filter || op.Frame > head || head - op.Frame > FrameLimits.ExpiryFramesMax
            || state.PendingChanges.IsWaiting(op.PublicKey) || state.PendingChanges.Waiting.Count() >= WaitingMax)
            return false;
        var member = state.Ring.Find(Bytes32.Zero, op.Address);
        if (member is null || (op.Frame <= member.Asked && member.Asked > 0))
            return false;
        return (op.Wish, member.Member.State) switch
        {
            (MemberRequestKind.Join, MemberState.Evicted) => true,
            (MemberRequestKind.ConfirmJoin, MemberState.Joining) => true,
            (MemberRequestKind.Leave, MemberState.Joining or MemberState.Active or MemberState.Paused) => true,
            (MemberRequestKind.ConfirmLeave, MemberState.Leaving) => true,
            (MemberRequestKind.Pause, MemberState.Active) => true,
            (MemberRequestKind.Resume, MemberState.Paused) => true,
            (MemberRequestKind.Admit, MemberState.Active) => IsWanted(op.Address, op.Subject, state),
            (MemberRequestKind.Revoke, MemberState.Active) => RevocationVotes.IsWanted(op.Address, op.Subject, state),
            (MemberRequestKind.Level, MemberState.Active)
                => LevelVotes.IsNew(state, op.Address, ChainLevel.Decode(op.Subject)),
            _ => false,
        };
    }

    bool IsProved(Evidence evidence, ChainState state)
    {
        if (evidence.Accused() is not { } accused || LiableKey(accused, state) is not { } key)
            return false;
        var joined = state.Ring.Find(Bytes32.Zero, accused)?.Member.JoinFrame ?? 0;
        return IsSignedBy(evidence.A, key, joined) && IsSignedBy(evidence.B, key, joined);
    }

    /// <summary>The public key of an address, if evidence against it would have an effect.</summary>
    static Bytes32? LiableKey(Bytes32 address, ChainState state)
    {
        if (state.Validators.IsOpen)
            return state.Validators.LiableKey(address, state.Final);
        return state.Ring.Find(Bytes32.Zero, address)?.Member is { State: not MemberState.Kicked, PublicKey: var key }
            && !state.PendingChanges.Waiting.Any(one => one.Step == RingChangeKind.Kick && one.PublicKey == key)
            ? key : null;
    }

    /// <summary>Whether this key signed the vote or header since its owner joined.</summary>
    bool IsSignedBy(ReadOnlyMemory<byte> record, Bytes32 key, ulong joined)
    {
        var (filter, number, hash, signature) = Canonical.TryRead<Vote>(record.Span, out var vote)
            ? (vote.Filter, vote.Target.Number, vote.SignedHash(), vote.Signature)
            : Canonical.TryRead<FrameHeader>(record.Span, out var header)
                ? (header.Filter, header.Number, header.HeaderHash(), header.Signature)
                : default;
        return filter == genesis.Filter && number >= joined
            && signatures.Verify(key.ToArray(), hash.ToArray(), signature.Span);
    }
}

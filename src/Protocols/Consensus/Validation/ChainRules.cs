using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The result of the header checks.</summary>
/// <param name="Reject">None when the header is fine so far.</param>
/// <param name="HoldUntil">When to check again, if the header's pulse is unknown or its timestamp is in the
/// future.</param>
readonly record struct HeaderVerdict(FrameReject Reject, Instant? HoldUntil = null);

/// <summary>The validity rules of a chain, as functions of a frame and its parent. Building and validating a frame use
/// the same code.</summary>
sealed class ChainRules(Genesis genesis, IRewardPolicy rewards, SignatureScheme? signatures = null)
{
    readonly SignatureScheme _signatures = signatures ?? SignatureScheme.Ed25519;
    ValidProof? _lastProof;

    /// <summary>Slots that a frame waits for the pulse it names.</summary>
    const int MasterHoldSlots = 2;

    /// <summary>The longest wait for a timestamp, which may be any 64-bit number.</summary>
    static readonly TimeSpan HoldMax = TimeSpan.FromDays(1);

    public ConsensusProfile Profile => genesis.Profile;

    public MeshRules Mesh { get; } = new(genesis, signatures ?? SignatureScheme.Ed25519);

    public BranchVotes Votes { get; } = new(genesis, signatures ?? SignatureScheme.Ed25519);

    public MemberRules Members { get; } = new(genesis, signatures ?? SignatureScheme.Ed25519);

    internal VerifiedRequests Verified { get; } = new(signatures ?? SignatureScheme.Ed25519);

    internal ExecutionCache Executions { get; } = new(genesis);

    /// <summary>Frame 0.</summary>
    /// <param name="masters">Must contain pulse 0.</param>
    public FrameNode First(PulseWindow masters)
    {
        var state = genesis.FirstState();
        var header = genesis.FirstHeader(state);
        return new FrameNode(
            new Frame(header, FrameBody.Empty), header.Selector(), state, 0, false, masters.First.Y)
        {
            Headers = After(new ListRootAccumulator(), header),
        };
    }

    /// <summary>Checks 3 to 7 of docs/reference/protocol.md, section 6: number, prover, time, difficulty,
    /// pulse.</summary>
    public HeaderVerdict CheckHeader(FrameNode parent, FrameHeader header, PulseWindow masters, Instant now)
    {
        if (header.Filter != genesis.Filter)
            return new(FrameReject.WrongFilter);
        if (header.Number != parent.Number + 1)
            return new(FrameReject.WrongNumber);
        if (OpeningMilliseconds(parent, header.Prover) is not { } opening)
            return new(FrameReject.NotAMember);
        if (header.TimestampMs < parent.Header.TimestampMs + opening)
            return new(FrameReject.TooEarly);
        var slot = TimeSpan.FromMilliseconds(Profile.SlotMilliseconds);
        if (header.TimestampMs > (now + Profile.TimestampAheadMax).UnixMilliseconds)
        {
            var stamp = Math.Min(header.TimestampMs, (now + HoldMax).UnixMilliseconds);
            return new(FrameReject.None, Instant.FromUnixMilliseconds(stamp) - Profile.TimestampAheadMax);
        }
        if (header.Difficulty != genesis.DifficultyBehind(parent.Header))
            return new(FrameReject.WrongDifficulty);
        if (header.MasterNumber < parent.Header.MasterNumber)
            return new(FrameReject.MasterBehindParent);
        // The clock may still have to read the pulses that a branch needs.
        return header.MasterNumber >= masters.Next || parent.Header.MasterNumber < masters.Oldest.Number
            ? new(FrameReject.None, now + slot * MasterHoldSlots)
            : new(FrameReject.None);
    }

    /// <summary>Check 8 of the same section.</summary>
    public FrameReject CheckSignature(FrameNode parent, FrameHeader header)
    {
        if (header.VdfOutput.Length != Profile.VdfOutputBytes)
            return FrameReject.BadVdf;
        return LeaderSchedule.KeyOf(parent.State, header.Prover) is { } key
            && _signatures.Verify(key.ToArray(), header.HeaderHash().ToArray(), header.Signature.Span)
            ? FrameReject.None
            : FrameReject.BadSignature;
    }

    /// <summary>Whether a frame with an unknown parent is worth keeping, or verifying in advance. On an open chain,
    /// one of the head's seats must have signed it.</summary>
    internal bool IsPlausible(FrameHeader header, FrameNode head)
        => !head.State.Validators.IsOpen || CheckSignature(head, header) == FrameReject.None;

    /// <summary>Check 11: body items and roots. A valid frame becomes a node.</summary>
    /// <param name="masters">All pulses from the parent's to the frame's, or those that the frame needs.</param>
    public FrameReject TryJoin(FrameNode parent, Frame frame, IPulses masters, out FrameNode? node)
    {
        node = null;
        var reject = CheckRequests(frame.Body.Requests, parent);
        return reject == FrameReject.None ? TryRejoin(parent, frame, masters, out node) : reject;
    }

    /// <summary>The same for a frame from this node's journal. Its requests were checked on arrival, and the header's
    /// root shows that they are unchanged.</summary>
    internal FrameReject TryRejoin(FrameNode parent, Frame frame, IPulses masters, out FrameNode? node)
    {
        node = null;
        var (header, body) = frame;
        if (!IsWorkValid(body.Work, parent))
            return FrameReject.BadWork;
        if (!Mesh.AreValid(body.Mesh, parent))
            return FrameReject.BadMesh;
        var execution = Executions.Before(parent, header.MasterNumber, masters, Members);
        var reject = CheckRoots(header, Contents(parent, body, execution.State));
        if (reject != FrameReject.None)
            return reject;
        if (Votes.Count(execution.State, body.Votes) is not { } state)
            return FrameReject.BadVotes;
        reject = Members.QueueChanges(parent, body, ref state);
        if (reject == FrameReject.None)
            node = Join(parent, frame, execution, state);
        return reject;
    }

    /// <summary>Builds the leader's next frame, without VDF output and signature.</summary>
    /// <param name="masters">The frame references the newest of these pulses.</param>
    public Frame Draft(FrameNode parent, FrameBody body, Bytes32 prover, PulseWindow masters, Instant now)
    {
        var opening = OpeningMilliseconds(parent, prover);
        Invariant.Require(opening is not null, "only an Active member drafts a frame");
        var masterNumber = Math.Max(masters.Newest.Number, parent.Header.MasterNumber);
        var roots = Contents(parent, body, Executions.Before(parent, masterNumber, masters, Members).State);
        return new Frame(
            new FrameHeader(
                genesis.Filter, parent.Number + 1, parent.Selector, masterNumber,
                Math.Max(now.UnixMilliseconds, parent.Header.TimestampMs + opening.Value),
                genesis.DifficultyBehind(parent.Header), prover,
                roots.Requests, roots.State, roots.Work, roots.Score, roots.Ring, roots.Mmr,
                ReadOnlyMemory<byte>.Empty, new byte[FrameLimits.SignatureBytes]),
            body);
    }

    /// <summary>Checks whether a child of the parent may include a request: form and signature, not effect.</summary>
    public FrameReject CheckRequest(Request request, FrameNode parent)
        => request.Filter == genesis.Filter && request.FeeCoin.IsZero == (request.Fee == 0)
            && request.Expires > parent.Number && request.Expires - parent.Number - 1 <= FrameLimits.ExpiryFramesMax
            && !IsRetired(request, parent.State) && HasBodyOfItsKind(request, parent) && Verified.IsSigned(request)
            ? FrameReject.None
            : FrameReject.BadRequest;

    /// <summary>Whether a valid request is worth pooling and relaying. On a network with fees it must be able to pay,
    /// and only members may send free requests. A market request must succeed at the head. This is pool policy, not a
    /// validity rule.</summary>
    public bool IsPaidFor(Request request, FrameNode head)
    {
        if (IMarketRequest.IsKind(request.Kind))
            return MarketAdmission.Refusal(request, head, Profile) is null;
        if (!Profile.ChargesFees)
            return true;
        var (state, signer) = (head.State, ChainHashes.AddressOf(request.PublicKey));
        return new CoinRules(state, head.Number, Profile.FeesAt(state)).CanPay(request)
            && (RequestKind)request.Kind switch
            {
                RequestKind.ShardUpdate or RequestKind.Reshard => state.Ring.IsActive(Bytes32.Zero, signer),
                RequestKind.MintClaim => state.Scores.GetValueOrDefault(signer)?.Accrued > 0,
                _ => true,
            };
    }

    /// <summary>Why <see cref="IsPaidFor"/> is false.</summary>
    internal string ExplainUnpaid(Request request, FrameNode head)
        => IMarketRequest.IsKind(request.Kind) && MarketAdmission.Refusal(request, head, Profile) is { } result
            ? MarketAdmission.Explain(result)
            : request.Kind == (byte)RequestKind.Split && Profile.FeesAt(head.State) is { CountsCoins: true } fees
                && request.Fee < fees.Of(request)
                ? $"from level {ChainLevel.Integrity}, a split also pays for its new coins, and this one needs a "
                    + $"fee of {fees.Of(request)} units; upgrade a program of version 0.6.0 or older"
            : "the signer cannot pay the fee, or has nothing to claim";

    /// <summary>Whether a branch that ends in <paramref name="parent"/> has included a request.</summary>
    public static bool WasIncluded(FrameNode parent, Request request, Bytes32 hash)
        => parent.State.Seen.Contains((request.Expires, hash)) || parent.Pending.Any(frame => frame.Includes(hash));

    /// <summary>Validators have no shards, so requests about them end when consensus opens.</summary>
    internal static bool IsRetired(Request request, ChainState state)
        => state.Validators.IsOpen && (RequestKind)request.Kind is RequestKind.ShardUpdate or RequestKind.Reshard;

    int? OpeningMilliseconds(FrameNode parent, Bytes32 prover)
        => LeaderSchedule.PositionOf(parent, prover) is { } position
            ? LeaderSchedule.OpeningMilliseconds(parent, position, Profile) : null;

    bool HasBodyOfItsKind(Request request, FrameNode parent) => request.Kind == (byte)RequestKind.ShardUpdate
        ? request.Fee == 0 && request.BodyAs<ShardUpdate>() is not null
        : request.Kind == (byte)RequestKind.Reshard ? request.Fee == 0 && request.BodyAs<Reshard>() is not null
        : Ticket.IsKindOf(request) ? TicketRules.IsWellFormed(request, Profile)
        : IMarketRequest.IsKind(request.Kind) ? MarketRules.IsWellFormed(request, parent.State.Level)
        : SeedStep.IsKindOf(request) ? SeedRules.IsDue(request, parent, Profile)
        : LevelFork.IsKindOf(request)
            ? request.Fee == 0 && request.BodyAs<LevelFork>()?.IsValid(parent, genesis, _signatures) == true
        : IPcasRequest.Of(request) is not null
            || (!CoinRules.IsEarly(request, parent.State.Level)
                && CoinRules.Read(request) is { } asked && (asked is not Claim claim || Proves(claim.Proof, parent)));

    /// <summary>Whether the certificate finalizes its source. Many claims carry the same one, so the last valid
    /// certificate is cached.</summary>
    bool Proves(FinalityCertificate proof, FrameNode parent)
    {
        if (proof.Target.Number != proof.Source.Number + (ulong)Profile.CheckpointFrames)
            return false;
        // A claim for anything but a recent checkpoint of this branch has no effect when it is executed.
        if (parent.StateForChild(Profile).Checkpoints.FirstOrDefault(past => past.At == proof.Source)
            is not { Voters: var voters })
            return true;
        var bytes = Canonical.ToArray(proof);
        if (_lastProof is var (provers, known) && provers.Equals(voters) && known.AsSpan().SequenceEqual(bytes))
            return true;
        var set = new VoterSet(genesis, _signatures, voters);
        if (!set.IsValid(proof))
            return false;
        _lastProof = new ValidProof(set, bytes);
        return true;
    }

    FrameReject CheckRequests(IReadOnlyList<Request> requests, FrameNode parent)
    {
        if (requests.Count(static request => request.Kind == (byte)RequestKind.PcasReveal) > FrameLimits.RevealsMax)
            return FrameReject.TooLarge;
        if (requests.Count(static one => one.Kind == (byte)RequestKind.ProveDeal) > MarketTerms.ProofsPerFrameMax)
            return FrameReject.TooLarge;
        if (requests.Count(SeedStep.IsKindOf) > 1 || requests.Count(LevelFork.IsKindOf) > 1
            || requests.Count(Ticket.IsKindOf) > TicketTerms.PerFrameMax)
            return FrameReject.TooLarge;
        Bytes32? last = null;
        foreach (var request in requests)
        {
            var hash = request.RequestHash();
            if (hash <= last)
                return FrameReject.RequestsUnordered;
            if (CheckRequest(request, parent) is var reject && reject != FrameReject.None)
                return reject;
            last = hash;
        }
        return FrameReject.None;
    }

    /// <summary>Validates a frame's work summaries, but not the proof bodies. Summaries ascend by prover, then shard,
    /// so each proof counts once.</summary>
    public bool IsWorkValid(IReadOnlyList<WorkSummary> work, FrameNode parent)
    {
        for (var i = 0; i < work.Count; i++)
        {
            if (WorkRules.Check(work[i], parent, Profile, _signatures) != WorkReject.None)
                return false;
            if (i > 0 && WorkOrder.Compare(work[i - 1], work[i]) >= 0)
                return false;
        }
        return true;
    }

    static FrameReject CheckRoots(FrameHeader header, Roots roots)
        => header.RequestsRoot != roots.Requests ? FrameReject.WrongRequestsRoot
            : header.StateRoot != roots.State ? FrameReject.WrongStateRoot
            : header.WorkRoot != roots.Work ? FrameReject.WrongWorkRoot
            : header.ScoreRoot != roots.Score ? FrameReject.WrongScoreRoot
            : header.RingRoot != roots.Ring ? FrameReject.WrongRingRoot
            : header.MmrRoot != roots.Mmr ? FrameReject.WrongMmrRoot
            : FrameReject.None;

    /// <summary>Whether the body is the one that the header commits to. This needs no parent.</summary>
    internal static FrameReject CheckBody(Frame frame)
        => frame.Header.RequestsRoot != frame.Body.RequestsRoot ? FrameReject.WrongRequestsRoot
            : frame.Header.WorkRoot != WorkRoot(frame.Body) ? FrameReject.WrongWorkRoot
            : FrameReject.None;

    static Roots Contents(FrameNode parent, FrameBody body, ChainState state) => new(
        body.RequestsRoot, state.StateRoot, WorkRoot(body), state.ScoreRoot, state.Ring.Root, parent.Headers.Root);

    static Bytes32 WorkRoot(FrameBody body) => ListRoot.Of([.. Items(2, body.Work), .. Items(3, body.Votes),
        .. Items(4, body.Members), .. Items(5, body.Evidence), .. Items(6, body.Mesh)]);

    /// <summary>u8 body field number || C(item).</summary>
    static IEnumerable<ReadOnlyMemory<byte>> Items<T>(byte field, IReadOnlyList<T> items)
        where T : class, ICanonical<T>
        => items.Select(item => (ReadOnlyMemory<byte>)(byte[])[field, .. Canonical.ToArray(item)]);

    FrameNode Join(FrameNode parent, Frame frame, Execution execution, ChainState state)
    {
        var header = frame.Header;
        var accepted = frame.Body.Work.Select(work => Accept(work, parent)).ToArray();
        var answered = accepted.Select(proof => (proof.Prover, proof.ShardId)).ToHashSet();
        var missed = WorkRules.Challenges(parent, Profile)
            .Where(challenge => !answered.Contains((challenge.Prover.Address, challenge.Shard.Entry.ShardId)))
            .Select(challenge => new MissedProof(
                challenge.Prover.Address, challenge.Shard.Entry.ShardId, WorkMiss.NoProof)).ToArray();
        var mesh = Mesh.EpochOfChild(parent);
        var collected = parent.State.Market.Totals.Tickets?.CollectedUnits(Profile.Tickets);
        // The founders of a fair launch must not set its emission by their number.
        var rings = collected is null ? ProverRing.RingsOf(parent.State.Ring.Active(Bytes32.Zero).Count) : 1;
        var paid = new FrameWork(header.Prover, accepted, parent.State.WorldStateBytes, rings)
        {
            Mesh = mesh.Medians,
            Shards = parent.State.Shards.Count,
            DealBytes = parent.State.Market.Totals.PaidBytes,
            Launch = parent.State.Market.Totals.Launch,
            CollectedUnits = collected,
            Seats = parent.State.Validators.Committee.WorkOf(header.Prover),
            Credits = ProofTurns.AreInForce(parent.State) ? ProofTurns.Credits(parent, accepted, missed) : null,
        };
        var reward = rewards.Reward(paid);
        var seats = parent.State.Validators;
        var positions = seats.IsOpen
            ? parent.Positions.Then(LeaderSchedule.PositionOf(parent, header.Prover)!.Value) : default;
        var work = seats.IsOpen
            ? ForkChoice.SeededWorkOf(positions, parent.State.Level, seats.Seeds.ForLeaders, header.Number, Profile)
            : ForkChoice.WorkOf(header, parent, accepted.Select(proof => proof.Prover));
        var selector = header.Selector();
        return new FrameNode(frame, selector, state, checked(parent.CumulativeWork + work),
            header.MasterNumber != parent.Header.MasterNumber, execution.MasterOutputY)
        {
            Positions = RecentPositions.AreKept(state) ? positions : default,
            Pulses = execution.Pulses,
            Accepted = accepted,
            Missed = missed,
            Mesh = mesh.With(frame.Body.Mesh),
            Work = paid,
            Reward = reward,
            Committed = execution.Committed,
            Executed = execution.Executed,
            Pending = execution.Pending.Enqueue(new PendingFrame(header.Number, header.MasterNumber,
                frame.Body.Requests, accepted, missed, reward, FrameBeacon.SaltOf(state, selector))
            {
                Leader = header.Prover,
            }),
            Headers = After(parent.Headers, header),
        };
    }

    static AcceptedProof Accept(WorkSummary work, FrameNode parent)
    {
        var shard = parent.State.Shards[work.Segments[0]];
        var active = parent.State.Ring.Active(work.Segments[0]);
        var rank = active.TakeWhile(member => member.Address != work.Prover).Count();
        return new AcceptedProof(
            work.Prover, work.Segments[0], shard.Entry.Bytes, rank / ConsensusLimits.RingMembers, active.Count);
    }

    static ListRootAccumulator After(ListRootAccumulator headers, FrameHeader header)
    {
        var next = headers.Copy();
        next.Append(header.HeaderHash().ToArray());
        return next;
    }

    /// <summary>One object, because the pool and the frames are validated on different threads.</summary>
    sealed record ValidProof(VoterSet Voters, byte[] Certificate);

    readonly record struct Roots(
        Bytes32 Requests, Bytes32 State, Bytes32 Work, Bytes32 Score, Bytes32 Ring, Bytes32 Mmr);
}

/// <summary>The order of work summaries in a frame: prover, then shard.</summary>
sealed class WorkOrder : IComparer<WorkSummary>
{
    public static WorkOrder Instance { get; } = new();

    int IComparer<WorkSummary>.Compare(WorkSummary? x, WorkSummary? y) => Compare(x!, y!);

    public static int Compare(WorkSummary left, WorkSummary right)
    {
        var order = left.Prover.CompareTo(right.Prover);
        return order == 0 ? left.Segments[0].CompareTo(right.Segments[0]) : order;
    }
}

using System.Collections.Immutable;
using System.Numerics;
using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Consensus;

/// <summary>The canonical encoding of a frame node: frame, cumulative work, pulse, state, mesh scores, pending frames
/// and header accumulator. The node's own proofs and reward are those of the newest pending frame.</summary>
static class FrameNodeCodec
{
    const int ShardsMax = 1 << ConsensusLimits.ShardBitsMax;
    const int MembersMax = ConsensusLimits.MembersMax * (ShardsMax + 1);
    const int MemberBytes = 3 * 32 + 3 * 8 + 1 + 8;
    const int ScoreBytes = 32 + 3 * 16 + 8;

    /// <summary>Requests live until they expire, so they are in this many frames at most.</summary>
    const int SeenMax = FrameLimits.RequestsMax * ((int)FrameLimits.ExpiryFramesMax + 1);

    /// <summary>Pending frames wait for a pulse. This allows twelve days without one, at a frame a second.</summary>
    const int PendingMax = 1 << 20;
    const int PendingBytesMin = 2 * 8 + 4 * 4 + 3 * 16 + 2 * 8;
    const int AcceptedBytes = 2 * 32 + 8 + 2 * 4;
    const int MissedBytes = 2 * 32 + 1;
    const int CoinBytes = 2 * 32 + 16 + 8 + 4;

    /// <summary>Flags of an encoded node. Older formats lack the sections for coins or votes, and their
    /// flags.</summary>
    const int IsChallenge = 1, HasCoins = 2, HasVotes = 4, HasSuccessions = 8, HasResharding = 16, HasLevel = 32,
        HasMarket = 64, HasValidators = 128;

    public static void Write(CanonicalWriter writer, FrameNode node)
    {
        var hasLevel = node.State.Level > ChainLevel.Initial || !node.State.PendingChanges.LevelVotes.IsEmpty;
        node.Frame.Write(writer);
        writer.U128(node.CumulativeWork);
        writer.U8((byte)(HasCoins | HasVotes | (node.IsChallenge ? IsChallenge : 0)
            | (node.State.Successions.IsEmpty ? 0 : HasSuccessions) | (node.State.Market.IsEmpty ? 0 : HasMarket)
            | (node.State.Resharding is null ? 0 : HasResharding) | (hasLevel ? HasLevel : 0)
            | (node.State.Validators.IsEmpty ? 0 : HasValidators)));
        writer.Bytes(node.MasterOutputY.Span);
        WriteState(writer, node.State);
        WriteCoins(writer, node.State);
        WriteVotes(writer, node.State);
        if (!node.State.Successions.IsEmpty)
            node.State.Successions.Write(writer);
        node.State.Resharding?.Write(writer);
        if (hasLevel)
            WriteLevel(writer, node.State);
        if (!node.State.Market.IsEmpty)
            node.State.Market.Write(writer);
        if (!node.State.Validators.IsEmpty)
            node.State.Validators.Write(writer);
        if (RecentPositions.AreKept(node.State))
            writer.U32(node.Positions.Packed);
        WriteMesh(writer, node.Mesh);
        writer.Count(node.Pending.Count());
        foreach (var frame in node.Pending)
            WritePending(writer, frame, FrameBeacon.IsSalted(node.State));
        writer.U32(node.Headers.Count);
        foreach (var peak in node.Headers.Peaks)
            writer.B32(peak);
    }

    public static FrameNode Read(ref CanonicalReader reader)
    {
        var frame = Frame.Read(ref reader);
        var (work, flags) = (reader.U128(), reader.U8());
        var y = reader.Bytes(FrameLimits.VdfOutputBytesMax).ToArray();
        var state = ReadState(ref reader);
        if ((flags & HasCoins) != 0)
            state = ReadCoins(ref reader, state);
        if ((flags & HasVotes) != 0)
            state = ReadVotes(ref reader, state);
        if ((flags & HasSuccessions) != 0)
            state = state.With(Successions.Read(ref reader));
        if ((flags & HasResharding) != 0)
            state = state.With(Resharding.Read(ref reader));
        if ((flags & HasLevel) != 0)
            state = ReadLevel(ref reader, state);
        if ((flags & HasMarket) != 0)
            state = state.With(MarketState.Read(ref reader));
        if ((flags & HasValidators) != 0)
            state = state.With(ValidatorState.Read(ref reader));
        var positions = new RecentPositions(RecentPositions.AreKept(state) ? reader.U32() : 0);
        var mesh = ReadMesh(ref reader);
        var isSalted = FrameBeacon.IsSalted(state);
        var pending = reader.List(PendingMax, PendingBytesMin, (ref r) => ReadPending(ref r, isSalted));
        var headers = ReadHeaders(ref reader);
        // Frame 0 is never executed.
        var own = pending.LastOrDefault();
        return new FrameNode(frame, frame.Header.Selector(), state, work, (flags & IsChallenge) != 0, y)
        {
            Accepted = own?.Accepted ?? [],
            Missed = own?.Missed ?? [],
            Reward = own?.Reward ?? FrameReward.None,
            Mesh = mesh,
            Pending = [.. pending],
            Headers = headers,
            Positions = positions,
        };
    }

    static void WriteState(CanonicalWriter writer, ChainState state)
    {
        writer.U64(state.ExecutedUpTo);
        ShardCommit.WriteAll(writer, state.Shards);
        writer.Count(state.Ring.Members.Count());
        foreach (var member in state.Ring.Members)
        {
            member.Member.Write(writer);
            writer.U64(member.MissRun);
        }
        writer.Count(state.Scores.Count);
        foreach (var score in state.Scores.Values)
            score.Write(writer);
        writer.Count(state.Seen.Count);
        foreach (var (expires, hash) in state.Seen)
        {
            writer.U64(expires);
            writer.B32(hash);
        }
    }

    static ChainState ReadState(ref CanonicalReader reader)
    {
        var executedUpTo = reader.U64();
        var shards = ShardCommit.ReadAll(ref reader);
        var members = reader.List(
            MembersMax, MemberBytes, static (ref r) => RingMember.Of(Member.Read(ref r)) with { MissRun = r.U64() });
        var ring = ProverRing.Of(members);
        var scores = ImmutableSortedDictionary.CreateBuilder<Bytes32, ScoreEntry>();
        for (var left = reader.Count(FrameLimits.PayeesMax, ScoreBytes); left > 0; left--)
        {
            var score = ScoreEntry.Read(ref reader);
            scores[score.Prover] = score;
        }
        var seen = ImmutableSortedSet.CreateBuilder<(ulong, Bytes32)>();
        for (var left = reader.Count(SeenMax, 8 + Bytes32.Length); left > 0; left--)
            seen.Add((reader.U64(), reader.B32()));
        return ChainState.First(ring).With(
            executedUpTo, shards, ring, scores.ToImmutable(), seen.ToImmutable(), CoinRules.None);
    }

    static void WriteCoins(CanonicalWriter writer, ChainState state)
    {
        Canonical.WriteList(writer, [.. state.Coins]);
        writer.Count(state.Checkpoints.Count());
        foreach (var (at, earned, _, _) in state.Checkpoints)
        {
            at.Write(writer);
            writer.Count(earned.Count);
            foreach (var (prover, units) in earned)
            {
                writer.B32(prover);
                writer.U128(units);
            }
        }
    }

    static ChainState ReadCoins(ref CanonicalReader reader, ChainState state)
    {
        var coins = CoinRules.None.WithAll(
            Canonical.ReadList<Coin>(ref reader, int.MaxValue, CoinBytes), static coin => coin.Id);
        // In formats without votes, the members never changed.
        var voters = Voter.Of(state.Ring);
        var checkpoints = reader.List(ChainState.CheckpointsMax, Checkpoint.BytesExact + 4, (ref r) =>
        {
            var at = Checkpoint.Read(ref r);
            var earned = r.List(FrameLimits.PayeesMax, Bytes32.Length + 16,
                static (ref r) => KeyValuePair.Create(r.B32(), r.U128()));
            return new RecordedCheckpoint(at, earned.ToImmutableSortedDictionary(), voters, []);
        });
        return state.With(state.ExecutedUpTo, state.Shards, state.Ring, state.Scores, state.Seen, coins)
            .WithCheckpoints([.. checkpoints]);
    }

    static void WriteVotes(CanonicalWriter writer, ChainState state)
    {
        writer.U64(state.Final);
        RecordedCheckpoint? last = null;
        foreach (var past in state.Checkpoints)
        {
            // An empty list means the same voters as at the previous checkpoint, which is the usual case.
            // A key appears once for each of its seats.
            Canonical.WriteHashes(writer, past.Voters == last?.Voters ? []
                : [.. past.Voters.SelectMany(static voter => Enumerable.Repeat(voter.PublicKey, voter.Weight))]);
            writer.Count(past.Voted.Count);
            foreach (var place in past.Voted)
                writer.U8((byte)place);
            last = past;
        }
        foreach (var member in state.Ring.All)
        {
            writer.U64(member.Since);
            writer.U64(member.Asked);
            writer.U64(member.Silence);
        }
        var (tallied, changed, waiting, admitted) = state.PendingChanges;
        writer.U64(tallied);
        writer.U64(changed);
        writer.Count(waiting.Count());
        foreach (var change in waiting)
            change.Write(writer);
        writer.Count(admitted.Count);
        foreach (var (sponsor, key) in admitted)
        {
            writer.B32(sponsor);
            writer.B32(key);
        }
    }

    static ChainState ReadVotes(ref CanonicalReader reader, ChainState state)
    {
        var final = reader.U64();
        ImmutableArray<Voter> voters = [];
        var checkpoints = new List<RecordedCheckpoint>();
        foreach (var past in state.Checkpoints)
        {
            var keys = reader.List(FrameLimits.VotersMax, Bytes32.Length, static (ref r) => r.B32());
            if (keys.Length > 0)
                voters = Committee.VotersOf(keys);
            var voted = reader.List(FrameLimits.VotersMax, 1, static (ref r) => (int)r.U8());
            checkpoints.Add(past with { Voters = voters, Voted = [.. voted] });
        }
        var ring = state.Ring;
        foreach (var member in state.Ring.All)
        {
            var (since, asked, silence) = (reader.U64(), reader.U64(), reader.U64());
            if ((since, asked, silence) == default)
                continue;
            ring = ring.WithFilterMember(
                member.Address, known => known with { Since = since, Asked = asked, Silence = silence });
        }
        var (tallied, changed) = (reader.U64(), reader.U64());
        var waiting = reader.List(MemberRules.WaitingMax + FrameLimits.MemberOpsMax + FrameLimits.EvidenceMax,
            RingChange.BytesExact, static (ref r) => RingChange.Read(ref r));
        var admitted = reader.List(ConsensusLimits.MembersMax, 2 * Bytes32.Length,
            static (ref r) => KeyValuePair.Create(r.B32(), r.B32()));
        return state.WithCheckpoints([.. checkpoints]).WithMembership(ring, PendingRingChanges.None)
            .WithFinality(
                final, new PendingRingChanges(tallied, changed, [.. waiting], admitted.ToImmutableSortedDictionary()));
    }

    static void WriteLevel(CanonicalWriter writer, ChainState state)
    {
        writer.U8((byte)state.Level);
        writer.Count(state.PendingChanges.LevelVotes.Count);
        foreach (var (member, level) in state.PendingChanges.LevelVotes)
        {
            writer.B32(member);
            writer.U8((byte)level);
        }
    }

    static ChainState ReadLevel(ref CanonicalReader reader, ChainState state)
    {
        var level = reader.U8();
        var votes = ImmutableSortedDictionary.CreateBuilder<Bytes32, int>();
        for (var left = reader.Count(ConsensusLimits.MembersMax, Bytes32.Length + 1); left > 0; left--)
            votes[reader.B32()] = reader.U8();
        return state.WithLevel(level).WithMembership(state.PendingChanges with { LevelVotes = votes.ToImmutable() });
    }

    static void WriteMesh(CanonicalWriter writer, MeshEpoch mesh)
    {
        writer.U64(mesh.Number);
        Canonical.WriteList(writer, [.. mesh.Reports.Values]);
        writer.Count(mesh.Medians.Count);
        foreach (var (member, median) in mesh.Medians)
        {
            writer.B32(member);
            writer.U8(median);
        }
    }

    static MeshEpoch ReadMesh(ref CanonicalReader reader)
    {
        var number = reader.U64();
        var reports = ImmutableSortedDictionary.CreateBuilder<Bytes32, MeshReport>();
        foreach (var report in Canonical.ReadList<MeshReport>(
            ref reader, ConsensusLimits.MembersMax, MeshReport.BytesMin))
            reports[report.Reporter] = report;
        var medians = ImmutableSortedDictionary.CreateBuilder<Bytes32, byte>();
        for (var left = reader.Count(ConsensusLimits.MembersMax, Bytes32.Length + 1); left > 0; left--)
            medians[reader.B32()] = reader.U8();
        return new MeshEpoch(number, reports.ToImmutable(), medians.ToImmutable());
    }

    static void WritePending(CanonicalWriter writer, PendingFrame frame, bool isSalted)
    {
        writer.U64(frame.Number);
        writer.U64(frame.MasterNumber);
        Canonical.WriteList(writer, frame.Requests);
        writer.Count(frame.Accepted.Count);
        foreach (var proof in frame.Accepted)
        {
            writer.B32(proof.Prover);
            writer.B32(proof.ShardId);
            writer.U64(proof.Bytes);
            writer.U32((uint)proof.Ring);
            writer.U32((uint)proof.Provers);
        }
        writer.Count(frame.Missed.Count);
        foreach (var proof in frame.Missed)
        {
            writer.B32(proof.Prover);
            writer.B32(proof.ShardId);
            writer.U8((byte)proof.Reason);
        }
        frame.Reward.Write(writer);
        if (isSalted)
            writer.B32(frame.Salt);
        if (ValidatorPool.In(frame.Reward) is not null)
            writer.B32(frame.Leader);
    }

    static PendingFrame ReadPending(ref CanonicalReader reader, bool isSalted)
    {
        var (number, masterNumber) = (reader.U64(), reader.U64());
        var requests = Canonical.ReadList<Request>(ref reader, FrameLimits.RequestsMax, Request.BytesMin);
        var accepted = reader.List(FrameLimits.WorkSummariesMax, AcceptedBytes, static (ref r)
            => new AcceptedProof(r.B32(), r.B32(), r.U64(), (int)r.U32(), (int)r.U32()));
        var missed = reader.List(
            MembersMax, MissedBytes, static (ref r) => new MissedProof(r.B32(), r.B32(), (WorkMiss)r.U8()));
        var (reward, salt) = (FrameReward.Read(ref reader), isSalted ? reader.B32() : Bytes32.Zero);
        return new PendingFrame(number, masterNumber, requests, accepted, missed, reward, salt)
        {
            Leader = ValidatorPool.In(reward) is null ? Bytes32.Zero : reader.B32(),
        };
    }

    static ListRootAccumulator ReadHeaders(ref CanonicalReader reader)
    {
        var count = reader.U32();
        var peaks = new Bytes32[BitOperations.PopCount(count)];
        for (var i = 0; i < peaks.Length; i++)
            peaks[i] = reader.B32();
        return ListRootAccumulator.Restore(count, peaks);
    }
}

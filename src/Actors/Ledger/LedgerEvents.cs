using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Ledger;

/// <summary>Scores event: the accepted and missed proofs of one frame.</summary>
sealed record ScoresClosed(
    ulong Frame, Bytes32 Selector, IReadOnlyList<(Bytes32 Prover, Bytes32 ShardId)> Accepted,
    IReadOnlyList<(Bytes32 Prover, Bytes32 ShardId)> Missed) : ICanonical<ScoresClosed>, IProjected
{
    public static ScoresClosed Of(FrameNode node) => new(
        node.Number, node.Selector, [.. node.Accepted.Select(proof => (proof.Prover, proof.ShardId))],
        [.. node.Missed.Select(proof => (proof.Prover, proof.ShardId))]);

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        writer.B32(Selector);
        WritePairs(writer, Accepted);
        WritePairs(writer, Missed);
    }

    public static ScoresClosed Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.B32(), ReadPairs(ref reader), ReadPairs(ref reader));

    internal static void WritePairs(CanonicalWriter writer, IReadOnlyList<(Bytes32 Prover, Bytes32 ShardId)> pairs)
    {
        writer.Count(pairs.Count);
        foreach (var (prover, shard) in pairs)
        {
            writer.B32(prover);
            writer.B32(shard);
        }
    }

    internal static (Bytes32 Prover, Bytes32 ShardId)[] ReadPairs(ref CanonicalReader reader)
        => reader.List(ConsensusLimits.MembersMax << ConsensusLimits.ShardBitsMax, 2 * Bytes32.Length,
            static (ref r) => (r.B32(), r.B32()));
}

/// <summary>Scores event: a frame left the head's branch.</summary>
/// <param name="Closed">What was counted for it.</param>
/// <param name="Parent">Selector of its parent, where the branch ends now.</param>
sealed record ScoresUndone(ScoresClosed Closed, Bytes32 Parent) : ICanonical<ScoresUndone>
{
    public void Write(CanonicalWriter writer)
    {
        Closed.Write(writer);
        writer.B32(Parent);
    }

    public static ScoresUndone Read(ref CanonicalReader reader)
        => new(ScoresClosed.Read(ref reader), reader.B32());
}

/// <summary>Scores event: the counts were reset to those of an installed snapshot.</summary>
sealed record ScoresBegun(ScoresMark Mark) : ICanonical<ScoresBegun>
{
    public void Write(CanonicalWriter writer) => Mark.Write(writer);

    public static ScoresBegun Read(ref CanonicalReader reader) => new(ScoresMark.Read(ref reader));
}

/// <summary>Ledger event: the totals were reset to those of an installed snapshot.</summary>
/// <param name="Newest">What the frame itself emitted.</param>
/// <param name="Accrued">Units by prover up to there.</param>
/// <param name="Fork">Rewards of frames above this number belonged to the abandoned branch.</param>
sealed record LedgerBegun(
    EmissionComputed Newest, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> Accrued, ulong Fork)
    : ICanonical<LedgerBegun>
{
    public static LedgerBegun Of(ChainBegun begun)
        => new(EmissionComputed.Of(begun.Start.Root), [.. begun.Start.Root.Earned()], begun.Fork);

    public void Write(CanonicalWriter writer)
    {
        Newest.Write(writer);
        LedgerSnapshot.WriteUnits(writer, Accrued);
        writer.U64(Fork);
    }

    public static LedgerBegun Read(ref CanonicalReader reader)
        => new(EmissionComputed.Read(ref reader), LedgerSnapshot.ReadUnits(ref reader), reader.U64());
}

/// <summary>What a frame emitted and who accrued it: a part of <see cref="FramePaid"/>, which a journal may also
/// have as an event of its own. The units sum to the emission.</summary>
sealed record EmissionComputed(ulong Frame, Bytes32 Selector, long TimestampMs, FrameReward Reward)
    : ICanonical<EmissionComputed>
{
    public static EmissionComputed Of(FrameNode node)
        => new(node.Number, node.Selector, node.Header.TimestampMs, node.Reward);

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        writer.B32(Selector);
        writer.I64(TimestampMs);
        Reward.Write(writer);
    }

    public static EmissionComputed Read(ref CanonicalReader reader)
        => new(reader.U64(), reader.B32(), reader.I64(), FrameReward.Read(ref reader));
}

/// <summary>Ledger event: a frame left the head's branch, and its rewards are reverted.</summary>
/// <param name="Emission">As it was accrued.</param>
/// <param name="Parent">Selector of its parent, where the branch ends now.</param>
/// <param name="NewHead">Selector of the head that the reorg led to.</param>
sealed record RewardReverted(EmissionComputed Emission, Bytes32 Parent, Bytes32 NewHead) : ICanonical<RewardReverted>
{
    /// <summary>The explanation shown to the operator.</summary>
    public string Reason => ReasonOf(Emission.Frame, NewHead);

    public static string ReasonOf(ulong frame, Bytes32 head)
        => $"frame {frame} left the chain, reorganised to {head.ToShortString()}";

    public void Write(CanonicalWriter writer)
    {
        Emission.Write(writer);
        writer.B32(Parent);
        writer.B32(NewHead);
    }

    public static RewardReverted Read(ref CanonicalReader reader)
        => new(EmissionComputed.Read(ref reader), reader.B32(), reader.B32());
}

/// <summary>Ledger event: the rewards up to this frame are final.</summary>
/// <param name="Frame">Number of a final frame.</param>
/// <param name="Units">The total earnings up to it, by prover.</param>
/// <param name="Claimed">The part of them that had been claimed by then.</param>
sealed record RewardsConfirmed(
    ulong Frame, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> Units,
    IReadOnlyList<KeyValuePair<Bytes32, UInt128>> Claimed) : ICanonical<RewardsConfirmed>, IProjected
{
    public static RewardsConfirmed None { get; } = new(0, [], []);

    public static RewardsConfirmed Of(FrameNode node) => new(
        node.Number, [.. node.Earned()], [.. node.State.Scores.Values.Where(entry => entry.Confirmed > 0)
            .Select(entry => KeyValuePair.Create(entry.Prover, entry.Confirmed))]);

    public UInt128 Of(Bytes32 prover) => Units.FirstOrDefault(pair => pair.Key == prover).Value;

    public void Write(CanonicalWriter writer)
    {
        writer.U64(Frame);
        LedgerSnapshot.WriteUnits(writer, Units);
        LedgerSnapshot.WriteUnits(writer, Claimed);
    }

    public static RewardsConfirmed Read(ref CanonicalReader reader)
        => new(reader.U64(), LedgerSnapshot.ReadUnits(ref reader), LedgerSnapshot.ReadUnits(ref reader));
}

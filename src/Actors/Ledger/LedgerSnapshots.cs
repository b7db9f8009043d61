using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>The ledger's snapshot: its totals after one frame.</summary>
/// <param name="Last">Selector of that frame.</param>
/// <param name="Emitted">Units of all frames.</param>
/// <param name="Newest">The frame's own emission; null before the first.</param>
/// <param name="Accrued">Units by prover.</param>
/// <param name="History">Rewards of this node, oldest first.</param>
/// <param name="Confirmed">The final part of the earnings.</param>
/// <param name="Reverted">Units that this node had accrued and lost again.</param>
sealed record LedgerSnapshot(
    Bytes32 Last, UInt128 Emitted, EmissionComputed? Newest, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> Accrued,
    IReadOnlyList<FrameRewardEntry> History, RewardsConfirmed Confirmed, UInt128 Reverted) : ICanonical<LedgerSnapshot>
{
    const int StateCharsMax = 16;
    const int ReasonCharsMax = 256;
    const int EntryBytesMin = 8 + 32 + 8 + 4 + 4 * 16 + 4;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Last);
        writer.U128(Emitted);
        writer.Flag(Newest is not null);
        Newest?.Write(writer);
        WriteUnits(writer, Accrued);
        writer.Count(History.Count);
        foreach (var entry in History)
            Write(writer, entry);
        Confirmed.Write(writer);
        foreach (var entry in History)
            writer.Text(entry.Reason);
        writer.U128(Reverted);
    }

    public static LedgerSnapshot Read(ref CanonicalReader reader)
    {
        var totals = ReadTotals(ref reader);
        return totals with
        {
            Confirmed = RewardsConfirmed.Read(ref reader),
            History = ReadReasons(ref reader, totals.History),
            Reverted = reader.U128(),
        };
    }

    /// <summary>Reads the fields up to the history, whose entries still lack their reasons.</summary>
    public static LedgerSnapshot ReadTotals(ref CanonicalReader reader)
    {
        var (last, emitted) = (reader.B32(), reader.U128());
        var newest = reader.Flag() ? EmissionComputed.Read(ref reader) : null;
        var accrued = ReadUnits(ref reader);
        var history = reader.List(RewardLedger.HistoryMax, EntryBytesMin, static (ref r) => ReadEntry(ref r));
        return new LedgerSnapshot(last, emitted, newest, accrued, history, RewardsConfirmed.None, Reverted: 0);
    }

    public static FrameRewardEntry[] ReadReasons(ref CanonicalReader reader, IReadOnlyList<FrameRewardEntry> entries)
    {
        var history = new FrameRewardEntry[entries.Count];
        for (var i = 0; i < history.Length; i++)
            history[i] = entries[i] with { Reason = reader.Text(ReasonCharsMax) };
        return history;
    }

    internal static void WriteUnits(CanonicalWriter writer, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> accrued)
    {
        writer.Count(accrued.Count);
        foreach (var (prover, units) in accrued)
        {
            writer.B32(prover);
            writer.U128(units);
        }
    }

    internal static KeyValuePair<Bytes32, UInt128>[] ReadUnits(ref CanonicalReader reader)
        => reader.List(
            int.MaxValue, Bytes32.Length + 16, static (ref r) => new KeyValuePair<Bytes32, UInt128>(r.B32(), r.U128()));

    static void Write(CanonicalWriter writer, FrameRewardEntry entry)
    {
        writer.U64(entry.Frame);
        writer.B32(entry.Selector);
        writer.I64(entry.TimestampMs);
        writer.Text(entry.State);
        writer.U128(entry.Units);
        writer.U128(entry.Score);
        writer.U128(entry.ScoreTotal);
        writer.U128(entry.EmissionUnits);
        writer.U32((uint)entry.ProofsAccepted);
    }

    static FrameRewardEntry ReadEntry(ref CanonicalReader reader) => new(
        reader.U64(), reader.B32(), reader.I64(), reader.Text(StateCharsMax), reader.U128(), reader.U128(),
        reader.U128(), reader.U128(), (int)reader.U32());
}

/// <summary>The proof counts after one frame.</summary>
/// <param name="Frame">Selector of that frame.</param>
/// <param name="Tallies">By prover; rejected proofs count since the start of the process and are not in it.</param>
sealed record ScoresMark(Bytes32 Frame, IReadOnlyList<ProofTally> Tallies) : ICanonical<ScoresMark>
{
    public const int BytesMin = Bytes32.Length + 4;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Frame);
        ProofTally.WriteAll(writer, Tallies);
    }

    public static ScoresMark Read(ref CanonicalReader reader) => new(reader.B32(), ProofTally.ReadAll(ref reader));
}

/// <summary>Snapshot of the scores.</summary>
/// <param name="Last">The counts after the newest frame.</param>
/// <param name="Marks">The counts at the chain's snapshot frames, oldest first.</param>
sealed record ScoresSnapshot(ScoresMark Last, IReadOnlyList<ScoresMark> Marks) : ICanonical<ScoresSnapshot>
{
    const int MarksMax = 4_096;

    public void Write(CanonicalWriter writer)
    {
        Last.Write(writer);
        writer.Count(Marks.Count);
        foreach (var mark in Marks)
            mark.Write(writer);
    }

    public static ScoresSnapshot Read(ref CanonicalReader reader)
    {
        var last = ScoresMark.Read(ref reader);
        var marks = reader.List(MarksMax, ScoresMark.BytesMin, static (ref r) => ScoresMark.Read(ref r));
        return new ScoresSnapshot(last, marks);
    }
}

using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ledger;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Migrations;

/// <summary>Reads the versions of the chain's events that are no longer written, as the current records. Journals,
/// exports and backups still contain them.</summary>
static class EarlierChainEvents
{
    /// <summary>The stored size of an uncompressed frame of a network with a few objects.</summary>
    const long FrameBytes = 7_000;

    const int ProverBytes = 32 + 16 + 16 + 8 + 4 + 16;

    /// <summary>A snapshot without a fork number was installed after missed frames, and so abandons no branch.
    /// </summary>
    const ulong NoFork = ulong.MaxValue;

    public static List<IEventCodec> Codecs =>
    [
        new CompressedCodec<ChainBegun>("qa.chain.begun/1", static (ref r) => new(ChainStart.Read(ref r), NoFork)),
        Codec<FrameProposed>("qa.frame.proposed/1", FrameProposed.Read),
        // With these two, each change of the head is an event of its own.
        Codec<FrameAppended>("qa.frame.appended/1", static (ref r)
            => new(Frame.Read(ref r), FramePulses.None, IsHead: false)),
        Codec<FrameAppended>("qa.frame.appended/2", static (ref r)
            => new(Frame.Read(ref r), FramePulses.Read(ref r), IsHead: false)),
        Codec<BranchPart>("qa.branch.part/1", ReadPartWithoutSizes),
        Codec<ScoresClosed>("qa.scores.closed/1", ScoresClosed.Read),
        Codec<ScoresSnapshot>("qa.scores.snapshot/1", static (ref r) => new(ScoresMark.Read(ref r), Marks: [])),
        Codec<EmissionComputed>("qa.emission.computed/1", ReadEmissionWithoutMesh),
        Codec<EmissionComputed>("qa.emission.computed/2", EmissionComputed.Read),
        Codec<RewardReverted>("qa.reward.reverted/1", static (ref r)
            => new(ReadEmissionWithoutMesh(ref r), r.B32(), r.B32())),
        Codec<RewardsConfirmed>("qa.rewards.confirmed/1", ReadConfirmedWithoutClaims),
        Codec<LedgerBegun>("qa.ledger.begun/1", static (ref r)
            => new(EmissionComputed.Read(ref r), LedgerSnapshot.ReadUnits(ref r), NoFork)),
        Codec<LedgerSnapshot>("qa.ledger.snapshot/1", static (ref r) => SumReverted(LedgerSnapshot.ReadTotals(ref r))),
        Codec<LedgerSnapshot>("qa.ledger.snapshot/2", ReadSnapshotWithoutReverted),
    ];

    static LegacyEventCodec<T> Codec<T>(string manifest, CanonicalRead<T> read) where T : class, ICanonical<T>
        => new(manifest, read);

    static BranchPart ReadPartWithoutSizes(ref CanonicalReader reader)
    {
        var (first, entries) = (reader.U64(), BranchPart.ReadEntries(ref reader));
        return new(first, entries, (long)first * FrameBytes, entries.Length * FrameBytes);
    }

    static EmissionComputed ReadEmissionWithoutMesh(ref CanonicalReader reader)
    {
        var (frame, selector, timestamp) = (reader.U64(), reader.B32(), reader.I64());
        var (basis, world, difficulty) = (reader.U128(), reader.U64(), reader.U64());
        var (emission, total) = (reader.U128(), reader.U128());
        var provers = reader.List(FrameLimits.RewardedMax, ProverBytes, static (ref r)
            => new ProverReward(r.B32(), r.U128(), r.U128(), r.U64(), (int)r.U32(), r.U128()));
        return new(frame, selector, timestamp, new FrameReward(basis, world, difficulty, emission, total, provers));
    }

    static RewardsConfirmed ReadConfirmedWithoutClaims(ref CanonicalReader reader)
        => new(reader.U64(), LedgerSnapshot.ReadUnits(ref reader), Claimed: []);

    static LedgerSnapshot ReadSnapshotWithoutReverted(ref CanonicalReader reader)
    {
        var totals = LedgerSnapshot.ReadTotals(ref reader);
        return SumReverted(totals with
        {
            Confirmed = ReadConfirmedWithoutClaims(ref reader),
            History = LedgerSnapshot.ReadReasons(ref reader, totals.History),
        });
    }

    static LedgerSnapshot SumReverted(LedgerSnapshot snapshot) => snapshot with
    {
        Reverted = snapshot.History.Where(static entry => entry.IsReverted)
            .Aggregate(UInt128.Zero, static (sum, entry) => checked(sum + entry.Units)),
    };
}

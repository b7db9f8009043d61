using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Tests.Economics;

namespace QuilActors.Bench.Market;

/// <summary>Builds a whole market, and runs its chain for one snapshot interval.</summary>
static class ScaleRows
{
    public const int DealsPerHolder = 10;

    const int Frames = ConsensusLimits.SnapshotFrames;

    static readonly MarketTerms Terms = MarketTerms.Mainnet;

    public static List<BenchResult> Of(int holders, GeneratedPieces pieces)
    {
        var chain = new MarketChain(Populate(holders, pieces.Content, Terms.PeriodFrames));
        Run(chain, pieces, MarketChain.SettleFrames);
        var start = chain.Head;
        var frames = Run(chain, pieces, Frames);
        var period = Math.Max(Terms.PeriodFrames, (double)chain.State.Deals.Count / MarketTerms.ChallengesPerFrameMax);
        var paid = frames.Sum(static frame => frame.Node.Executed.Count(one => one.Result == RequestResult.Applied));
        if (Math.Abs(paid - (chain.State.Deals.Count / period * Frames)) > 2 + (0.02 * paid))
            throw new InvalidOperationException($"the benchmark is void: {paid} proofs were paid");

        var frameBytes = frames.Average(static frame => frame.Bytes);
        var proofBytes = frames.SelectMany(static frame => frame.Node.Frame.Body.Requests)
            .Average(static request => MarketWire.Encode(request).Length);
        return
        [
            new("frame", frameBytes / 1e3, "kB"), new("frame-max", frames.Max(static frame => frame.Bytes) / 1e3, "kB"),
            new("proof", proofBytes / 1e3, "kB"),
            new BenchResult("verify", 1e3 * frames.Average(static frame => frame.Seconds), "ms").AtMost(50),
            .. Snapshots(start, chain.Head), .. TrafficRows.Of(chain, period, frameBytes, proofBytes),
            new("emission", EmissionPerTiBAndTerm(start.State.Market.Totals, chain.State.Totals), "QUIL"),
        ];
    }

    /// <summary>The first turns of the deals are spread over this many frames.</summary>
    public static MarketPopulation Populate(int holders, DealContent content, ulong frames)
    {
        var population = new MarketPopulation(Terms, content);
        var deals = holders * DealsPerHolder;
        var sellers = Enumerable.Range(0, holders).Select(_ => population.AddHolder(DealsPerHolder)).ToArray();
        var accounts = Enumerable.Range(0, deals / DrawTrials.Deals).Select(_ => population.AddAccount()).ToArray();
        for (var i = 0; i < deals; i++)
        {
            var (round, holder) = Math.DivRem(i, holders);
            var due = 1 + ((ulong)i * frames / (ulong)deals);
            population.AddDeal(accounts[(holder + round) % accounts.Length], sellers[holder], due);
        }
        return population;
    }

    public static List<(FrameNode Node, int Bytes, double Seconds)> Run(
        MarketChain chain, GeneratedPieces pieces, int count)
    {
        var frames = new List<(FrameNode Node, int Bytes, double Seconds)>();
        while (frames.Count < count)
        {
            var bytes = chain.Lead(deal => [pieces.Answer(deal)]);
            var start = ThreadTime.Seconds;
            var node = chain.Verify(bytes);
            frames.Add((node, bytes.Length, ThreadTime.Seconds - start));
            chain.Accept(node);
        }
        return frames;
    }

    /// <summary>Sizes are before compression, which would flatter deals with equal content.</summary>
    public static BenchResult[] Snapshots(FrameNode start, FrameNode head)
    {
        var (full, changes) = (Pages(null, start.State), Pages(start.State, head.State));
        var rest = StateAssembler.WithoutRecords(head);
        var (memory, seconds) = (GC.GetTotalMemory(forceFullCollection: true), ThreadTime.Seconds);
        var records = new StateAssembler();
        foreach (var bytes in full.Concat(changes))
            records.Add(Canonical.TryRead<StatePage>(bytes, out var page) ? page : throw new InvalidDataException());
        var restored = records.Complete(rest);
        (seconds, memory) = (ThreadTime.Seconds - seconds, GC.GetTotalMemory(forceFullCollection: true) - memory);
        if (restored.CheckRoots() != FrameReject.None)
            throw new InvalidOperationException("the benchmark is void: the restored state has another root");
        return
        [
            new("state", full.Sum(static bytes => bytes.Length) / 1e6, "MB"), new("state-memory", memory / 1e6, "MB"),
            new("snapshot", (changes.Sum(static bytes => bytes.Length) + Canonical.ToArray(rest).Length) / 1e6, "MB"),
            new("restore", seconds, "s"),
        ];
    }

    static byte[][] Pages(ChainState? older, ChainState state)
        => [.. StatePage.Between(older, state, StatePage.RecordsMax).Select(static page => Canonical.ToArray(page))];

    static double EmissionPerTiBAndTerm(MarketTotals start, MarketTotals end)
        => Math.ScaleB((double)(end.PoolIndex - start.PoolIndex), -64) * MarketTerms.TiB / Frames * Terms.TermFrames
            / Emission.UnitsPerQuil;
}

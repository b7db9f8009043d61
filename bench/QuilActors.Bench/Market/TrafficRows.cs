using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Economics;

namespace QuilActors.Bench.Market;

/// <summary>Traffic with the market in both directions, without transport overhead. The sizes of the messages are
/// measured, and extrapolated to a day by how often the protocol sends them.</summary>
static class TrafficRows
{
    const int SampledHolders = 100;

    /// <summary>After a proof, a holder reads that deal at each checkpoint until the payment is final.</summary>
    const int QueriesPerProof = 4;

    static readonly ConsensusProfile Profile = ConsensusProfile.Mainnet;

    public static readonly double DayFrames = (double)TimeSpan.MillisecondsPerDay / Profile.SlotMilliseconds;

    /// <param name="period">Frames between the challenges of a deal.</param>
    public static BenchResult[] Of(MarketChain chain, double period, double frameBytes, double proofBytes)
    {
        var market = chain.State;
        var sample = market.Offers.Take(SampledHolders).Select(static offer => offer.Holder).ToHashSet();
        var holders = market.Deals.Where(deal => sample.Contains(deal.Holder))
            .ToLookup(static deal => deal.Holder, static deal => deal.Account);
        var poll = holders.Average(accounts => BytesOf(MarketQuery.OfHolder(accounts.Key, accounts)));
        var receipt = holders.Average(accounts => BytesOf(MarketQuery.OfHolder(accounts.Key, accounts.Take(1))));
        var polls = poll * HolderMarket.PollsPerPeriod * DayFrames / Profile.Market.PeriodFrames;
        var proofs = ScaleRows.DealsPerHolder * (proofBytes + (QueriesPerProof * receipt));
        var holder = polls + (proofs * DayFrames / period);
        // Every frame and every proof crosses each link of the members' full mesh once.
        var gossip = (MarketChain.Members - 1) * DayFrames * (frameBytes + (proofBytes * market.Deals.Count / period));
        var offers = market.Offers.Chunk(MarketQuery.RecordsMax)
            .Sum(page => BytesOf(new MarketQuery([], [MapKeys.All with { From = page[0].Key }], [])));
        return
        [
            new("period", period / DayFrames, "days"), new("holder-poll", poll / 1e3, "kB"),
            new("offers", offers / 1e6, "MB"), new("holder-traffic", holder / 1e6, "MB/day"),
            new("holder-daily", (polls + proofs) / 1e6, "MB/day"),
            new("member-traffic", (gossip + (holder * market.Offers.Count / MarketChain.Members)) / 1e6, "MB/day"),
        ];

        int BytesOf(MarketQuery query) => Exchange(chain, query);
    }

    /// <summary>The bytes of a query and its answer.</summary>
    public static int Exchange(MarketChain chain, MarketQuery query)
    {
        var server = new FinalMarket(chain.Certificate!, chain.Head.Header, chain.Head.State, VoterTrail.None);
        if (server.State.Validators.IsOpen)
            query = query with { Validators = query.Validators ?? [] };
        return MarketWire.Encode(query).Length + server.Respond(query).Length;
    }
}

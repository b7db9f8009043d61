using QuilActors.Bench.Market;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Economics;
using QuilActors.Protocols.Wire;

namespace QuilActors.Bench.Validators;

/// <summary>The largest market of <see cref="ScaleRows"/>, in which every holder is a candidate and each of the 128
/// seats has a key of its own.</summary>
static class LedgerRows
{
    const int Candidates = 60_000, Frames = ConsensusLimits.SnapshotFrames;
    const int Period = Candidates * ScaleRows.DealsPerHolder / MarketTerms.ChallengesPerFrameMax;

    public static IEnumerable<BenchResult> All()
    {
        var pieces = MarketSuite.Pieces;
        var population = ScaleRows.Populate(Candidates, pieces.Content, Period);
        var chain = new MarketChain(population, population.ToValidators(ValidatorTerms.Mainnet.Seats));
        ScaleRows.Run(chain, pieces, 2 * Frames);
        var start = chain.Head;
        var frames = ScaleRows.Run(chain, pieces, Frames);
        var paid = frames.Sum(static frame => frame.Node.Executed.Count(one => one.Result == RequestResult.Applied));
        if (paid < 0.9 * Frames * MarketTerms.ChallengesPerFrameMax || chain.Head.State.Voters == start.State.Voters)
            throw new InvalidOperationException($"the benchmark is void: {paid} proofs were paid, or no seat changed");

        var bodies = frames.ConvertAll(static frame => frame.Node.Frame.Body);
        var frameBytes = frames.Average(static frame => frame.Bytes);
        var proofBytes = bodies.SelectMany(static body => body.Requests)
            .Where(static request => request.Kind == (byte)RequestKind.ProveDeal)
            .Average(static request => MarketWire.Encode(request).Length);
        var voteBytes = bodies.Average(static body => body.Votes.Sum(static vote => Canonical.ToArray(vote).Length));
        var times = frames.ToLookup(
            static frame => frame.Node.Number % MarketChain.EpochFrames == 0, static frame => 1e3 * frame.Seconds);
        return
        [
            new("frame", frameBytes / 1e3, "kB"), new("frame-max", frames.Max(static frame => frame.Bytes) / 1e3, "kB"),
            new("frame-votes", voteBytes / 1e3, "kB"),
            new("certificate", Canonical.ToArray(chain.Certificate!).Length / 1e3, "kB"),
            new BenchResult("verify", times[false].Average(), "ms").AtMost(50),
            new("verify-epoch", times[true].Average(), "ms"),
            .. ScaleRows.Snapshots(start, chain.Head), .. Traffic(chain, frameBytes, proofBytes),
        ];
    }

    /// <summary>Measured sizes, extrapolated to a day in both directions, without transport overhead.</summary>
    static BenchResult[] Traffic(MarketChain chain, double frameBytes, double proofBytes)
    {
        var (profile, day) = (ConsensusProfile.Mainnet, TrafficRows.DayFrames);
        var owners = chain.Head.State.Validators.Committee.Seats.Select(static seat => seat.Owner).ToList();
        // A client reads the seats' addresses at most once per poll, and a candidate its record once per epoch.
        var holder = TrafficRows.Of(chain, Period, frameBytes, proofBytes).Single(row => row.Name == "holder-traffic")
            .Value + (HolderMarket.PollsPerPeriod * Megabytes(owners));
        var candidate = holder + (day / profile.Validators.EpochFrames * Megabytes(owners[..1]));
        var certificate = chain.Certificate!;
        var vote = new Vote(default, certificate.Source, certificate.Target, default, certificate.Signatures[0]);
        var votes = Canonical.ToArray(new ProvedVote(vote, certificate)).Length * owners.Count
            / profile.CheckpointFrames;
        // Every frame, proof and vote crosses each link of the gossip mesh once.
        var gossip = new RouterSettings().D * day
            * (frameBytes + (MarketTerms.ChallengesPerFrameMax * proofBytes) + votes) / 1e6;
        return
        [
            new("holder-traffic", holder, "MB/day"), new("candidate-traffic", candidate, "MB/day"),
            new("validator-traffic", gossip + (candidate * Candidates / owners.Count), "MB/day"),
        ];

        double Megabytes(List<Bytes32> some) => TrafficRows.Exchange(chain, MarketQuery.OfValidators(some)) / 1e6;
    }
}

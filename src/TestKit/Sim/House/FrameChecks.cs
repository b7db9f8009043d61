using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Checks invariants I5 to I9 and I11 on all branches. A frame is checked against its parent when the first
/// node accepts it; every other node, and every recovery, must compute the same result.</summary>
sealed class FrameChecks
{
    public const string PaidOnce = "paid-once", SupplyAddsUp = "supply-adds-up", RootsAgree = "roots-agree",
        OnlyFinalIsSpent = "only-final-is-spent", DelayIsProved = "delay-is-proved",
        OrderIsByPulse = "order-is-by-pulse";

    readonly World _world;
    readonly HouseNetwork _network;
    readonly ReelChecks _reels;
    readonly TicketChecks _tickets;
    readonly Dictionary<Bytes32, (int Outcome, UInt128 Emitted)> _known = [];

    public FrameChecks(World world, HouseNetwork network, ReelChecks reels)
    {
        (_world, _network, _reels, _tickets) = (world, network, reels, new TicketChecks(network));
        _known.Add(network.Genesis.FirstSelector(), default);
        network.Rewound += _ => _known.TryAdd(network.Genesis.FirstSelector(), default);
        world.On<AppendFrame>((node, append) => OnFrame(node, append.Node));
        world.On<ReelRecovered>((node, recovered) =>
        {
            foreach (var frame in recovered.Reel.Frames.Where(frame => frame.Number > 0))
                OnFrame(node, frame);
        });
    }

    /// <summary>The total emission of a frame and its ancestors; null if no node accepted it.</summary>
    public UInt128? EmittedUpTo(Bytes32 selector) => _known.TryGetValue(selector, out var known) ? known.Emitted : null;

    void OnFrame(SimNode node, FrameNode frame)
    {
        var (header, state) = (frame.Header, frame.State);
        var outcome = HashCode.Combine(header.HeaderHash(), state.StateRoot, state.ScoreRoot, state.Ring.Root,
            state.Final, frame.CumulativeWork, frame.Reward.EmissionUnits);
        if (_known.TryGetValue(frame.Selector, out var known))
        {
            if (known.Outcome != outcome)
                Break(RootsAgree, node, frame, "produces a different result than before");
            return;
        }
        if (_reels.Find(node, header.ParentSelector) is not { } parent
            || EmittedUpTo(parent.Selector) is not { } before)
        {
            Break(RootsAgree, node, frame, "has a parent that was never accepted");
            return;
        }
        _known.Add(frame.Selector, (outcome, before + frame.Reward.EmissionUnits));
        if (!_network.IsProved(header))
            Break(DelayIsProved, node, frame, "has no valid VDF proof for its header");
        CheckProofs(node, frame, parent);
        CheckClaims(node, frame, parent);
        CheckSupply(node, frame, parent, before + frame.Reward.EmissionUnits, CheckOrder(node, frame, parent));
    }

    /// <summary>A frame pays only for proofs that answer its parent, so a branch cannot pay for one twice.</summary>
    void CheckProofs(SimNode node, FrameNode frame, FrameNode parent)
    {
        var work = frame.Frame.Body.Work;
        if (work.Any(proof => proof.Selector != parent.Selector)
            || work.DistinctBy(proof => (proof.Prover, proof.Segments[0])).Count() < frame.Accepted.Count)
            Break(PaidOnce, node, frame, "pays for a proof twice, or for one of another frame");
    }

    void CheckClaims(SimNode node, FrameNode frame, FrameNode parent)
    {
        foreach (var entry in frame.State.Scores.Values)
        {
            var before = parent.State.Scores.GetValueOrDefault(entry.Prover);
            var (claimed, upTo) = (before?.Confirmed ?? 0, before?.ClaimedUpTo ?? 0);
            if ((entry.Confirmed, entry.ClaimedUpTo) == (claimed, upTo))
                continue;
            if (entry.Confirmed < claimed || entry.ClaimedUpTo <= upTo)
                Break(PaidOnce, node, frame, $"lets {entry.Prover.ToShortString()} claim again up to frame {upTo}");
            var final = parent;
            while (final is not null && final.Number > entry.ClaimedUpTo)
                final = _reels.Find(node, final.Header.ParentSelector);
            // A node that started its chain from a later frame lacks the earlier ones.
            if (_reels.FinalAt(entry.ClaimedUpTo) is not { } selector || (final is not null
                && (final.Selector != selector || entry.Confirmed > final.Earned().GetValueOrDefault(entry.Prover))))
                Break(OnlyFinalIsSpent, node, frame, $"pays {entry.Prover.ToShortString()} what is not final");
        }
    }

    /// <returns>The fees of the requests that were executed.</returns>
    UInt128 CheckOrder(SimNode node, FrameNode frame, FrameNode parent)
    {
        var (fees, at, seen) = (UInt128.Zero, 0, parent.State.Seen);
        foreach (var due in parent.Pending.TakeWhile(pending => pending.Number <= frame.State.ExecutedUpTo))
        {
            var pulse = due.MasterNumber + _network.Genesis.Profile.OrderDelayPulses;
            if (pulse > frame.Header.MasterNumber || !frame.Pulses.TryGetY(pulse, out var y))
            {
                Break(OrderIsByPulse, node, frame, $"executes frame {due.Number} before pulse {pulse}");
                return fees;
            }
            var beacon = FrameBeacon.Of(y, due.Salt);
            foreach (var request in due.Requests.OrderBy(
                request => ChainHashes.Order.Of((byte[])[.. beacon.Span, .. request.RequestHash().ToArray()])))
            {
                var (hash, executed) = (request.RequestHash(), frame.Executed.ElementAtOrDefault(at++));
                if (executed?.Hash != hash)
                    Break(OrderIsByPulse, node, frame, $"executes frame {due.Number} in the wrong order");
                else if (executed.Result != RequestResult.FeeTooLow && !seen.Contains((request.Expires, hash)))
                    fees += request.Fee;
                seen = seen.Add((request.Expires, hash));
            }
        }
        if (at != frame.Executed.Count)
            Break(OrderIsByPulse, node, frame, "executes requests that are not due");
        return fees;
    }

    void CheckSupply(SimNode node, FrameNode frame, FrameNode parent, UInt128 emitted, UInt128 burned)
    {
        if (Sum(frame.Earned().Values) is var earned && earned != emitted)
            Break(SupplyAddsUp, node, frame, $"has {earned} units earned of {emitted} emitted");
        var (now, before) = (frame.State, parent.State);
        // Coins are counted only where they changed.
        var (coins, coinsBefore) = now.Coins.Root == before.Coins.Root ? (0, 0) : (CoinsOf(now), CoinsOf(before));
        var (entered, left) = MarketChecks.CoinFlow(before.Market, now.Market);
        if (coins + burned + entered + ClaimedOf(before) != coinsBefore + left + ClaimedOf(now))
            Break(SupplyAddsUp, node, frame, "creates or destroys coins other than by claims and fees");
        if (MarketChecks.SupplyFault(now) is { } fault)
            Break(SupplyAddsUp, node, frame, fault);
        if (MarketChecks.PaysBeforeFinal(before.Market, now))
            Break(OnlyFinalIsSpent, node, frame, "pays a deal for frames that are not final");
        if (_tickets.Fault(frame, parent, emitted, burned) is var (name, what))
            Break(name, node, frame, what);
    }

    static UInt128 CoinsOf(ChainState state) => Sum(state.Coins.Select(static coin => coin.Amount));

    static UInt128 ClaimedOf(ChainState state) => Sum(state.Scores.Values.Select(static entry => entry.Confirmed));

    static UInt128 Sum(IEnumerable<UInt128> units) => units.Aggregate(UInt128.Zero, static (sum, one) => sum + one);

    void Break(string name, SimNode node, FrameNode frame, string what)
        => _world.Break(name, $"{node.Name}: frame {frame.Number} {frame.Selector.ToShortString()} {what}");
}

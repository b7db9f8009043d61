using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>One of four voters makes several drafts of each frame that it leads, runs them through the production
/// rules, and publishes the best. The chain's seats stay fixed, and its seeds draw seats from a
/// <see cref="SeatModel"/>. A draft's VDF output depends only on its number, so runs differ only by the choices.
/// </summary>
/// <param name="IsOpen">False for the rule of members, which orders leaders by the parent's selector.</param>
sealed record GrindingTrial(bool IsOpen, int Drafts, int Frames)
{
    static readonly ConsensusProfile Mainnet = ConsensusProfile.Mainnet;
    static readonly SeatModel Model = new(keys: 1);
    static readonly int DrawsPerEpoch = (int)(Mainnet.Validators.EpochFrames / Mainnet.Validators.RotationFrames);

    /// <summary>If set, the party withholds a seed's checkpoint while machines this much faster compute the seed of
    /// each draft. The others are assumed to wait for it.</summary>
    public double? Speed { get; init; }

    TimeSpan SeedTime => TimeSpan.FromMilliseconds(Mainnet.PulseMilliseconds)
        * Mainnet.Seeds.Steps * Mainnet.Seeds.StepDifficulty / Mainnet.MasterDifficulty / Speed!.Value;

    public PartyShare Run()
    {
        var chain = Start();
        var party = chain.Head.State.Voters[0].Address;
        var (led, delay, won) = (0.0, TimeSpan.Zero, new List<int>());
        while (chain.Head.Number < (ulong)Frames)
        {
            var draft = chain.Draft(static _ => [], delay);
            var (epoch, offset) = Math.DivRem(draft.Header.Number, MarketChain.EpochFrames);
            var isOwn = draft.Header.Prover == party;
            var waits = isOwn && offset == 0 && Speed is not null;
            var nodes = Enumerable.Range(0, isOwn ? Drafts : 1).Select(index => chain.Join(Finish(draft, index)));
            chain.Accept(waits ? nodes.MaxBy(node => SeatsWon(SeedOf(node)))!
                : nodes.MinBy(node => LeaderSchedule.PositionOf(node, party))!);
            (led, delay) = (led + (isOwn ? 1 : 0), waits ? SeedTime : TimeSpan.Zero);
            if (offset == 0 && chain.Head.State.Validators.Seeds.Of(epoch) is { } seed)
                won.Add(SeatsWon(seed));
        }
        return new PartyShare(IsOpen ? won.Average() / DrawsPerEpoch : SeatModel.Power, led / Frames);
    }

    MarketChain Start()
    {
        var population = new MarketPopulation(MarketTerms.Mainnet, default);
        var seats = Enumerable.Range(0, MarketChain.Members).Select(_ => population.NewKey())
            .Select(static key => new Seat(ChainHashes.AddressOf(key), key, IsFounder: true)).ToList();
        var committee = new Committee([.. Enumerable.Range(0, ValidatorTerms.SeatsMax).Select(i => seats[i % 4])]);
        return new MarketChain(population, IsOpen ? SeatModel.HandedOver([], committee) : null);
    }

    static Frame Finish(Frame draft, int index)
    {
        var output = MarketChain.OutputOf(SeatModel.Hash($"draft {index} of {draft.Header.Number}"));
        return draft with { Header = draft.Header with { VdfOutput = output } };
    }

    static Bytes32 SeedOf(FrameNode checkpoint)
    {
        var input = EpochSeed.FirstInput(checkpoint.Selector);
        return new EpochSeed(0, 0, 0, 1, input, 0).After(new SeedStep(input, MarketChain.OutputOf(input)), 0).Value;
    }

    static int SeatsWon(Bytes32 seed) => Enumerable.Range(0, DrawsPerEpoch).Count(seat => Model.Wins(seed, seat));
}

using System.Buffers.Binary;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>A party that makes tickets.</summary>
sealed record Miner(double Cores, int Keys = 1)
{
    /// <summary>It works on the easiest target that has not expired, and not on the newest.</summary>
    public bool Grinds { get; init; }

    /// <summary>It keeps its winners until the pot is fuller than it was, or they are about to expire.</summary>
    public bool Hoards { get; init; }

    /// <summary>The part of the frames that it leads. It includes only its own tickets, and sends them to nobody.
    /// </summary>
    public double Leads { get; init; }

    public ulong FromFrame { get; init; }

    /// <summary>The founders include none of its tickets.</summary>
    public bool IsLeftOut { get; init; }
}

/// <summary>What a trial has paid, in parts of the tickets' share of all its frames.</summary>
/// <param name="Incomes">By miner.</param>
/// <param name="PerKey">What they would have got of the same total if each key with a ticket got the same.</param>
/// <param name="FullFrames">Frames after which tickets had to wait.</param>
sealed record TicketOutcome(double[] Incomes, double[] PerKey, int FullFrames)
{
    /// <summary>The totals at the start, and after each whole day.</summary>
    public required IReadOnlyList<(UInt128 Founders, UInt128 Miners)> Days { get; init; }

    public double FoundersShare => (double)Days[^1].Founders / (double)(Days[^1].Founders + Days[^1].Miners);

    public double Collected => Incomes.Sum();

    public double ShareOf(int miner) => Incomes[miner] / Collected;
}

/// <summary>Miners on an empty mainnet with a fair launch. The production rules draw, pay and retarget. A random number
/// stands for the VDF's output, and a try is 64 times as long and as likely to win, which saves hashes.</summary>
sealed class TicketTrial
{
    public const int DayFrames = 8_640;

    /// <summary>Miners know only final checkpoints.</summary>
    const ulong FinalityFrames = 16;

    /// <summary>Miners leave this many frames for their tickets to be included.</summary>
    const ulong MarginFrames = 16;

    static readonly ConsensusProfile Profile = ConsensusProfile.Mainnet with
    {
        IsFairLaunch = true,
        Tickets = TicketTerms.Mainnet with
        {
            Squarings = TicketTerms.Mainnet.Squarings * 64,
            TriesMin = TicketTerms.Mainnet.TriesMin / 64,
        },
    };

    readonly Random _random;
    readonly Miner[] _miners;
    readonly Bytes32[][] _keys;
    readonly List<Winner> _waiting = [];
    ChainState _chain;
    MarketState _market = MarketState.Fair with { Totals = MarketState.Fair.Totals with { BondPerTiB = 1 } };
    ulong _frame, _counter;

    TicketTrial(int seed, Miner[] miners)
    {
        (_random, _miners) = (new Random(seed), miners);
        _keys = [.. miners.Select(miner => Enumerable.Range(0, miner.Keys).Select(_ => NewHash()).ToArray())];
        _chain = new Genesis(Profile, NewHash(), 0, new byte[1], default, 0, [NewHash()]).FirstState();
    }

    TicketPool Pool => _market.Totals.Tickets!;

    public static TicketOutcome Run(int frames, params Miner[] miners) => new TicketTrial(1, miners).Run(frames);

    TicketOutcome Run(int frames)
    {
        var policy = new ScoreUnitReward(Profile.SlotMilliseconds, Profile.EmissionDifficulty);
        var work = new FrameWork(default, [], 0, 1) { Launch = LaunchPhase.Open };
        var (reward, founders, full) = (FrameReward.None, UInt128.Zero, 0);
        List<(UInt128, UInt128)> days = [default];
        _market = TicketRules.Advance(_market, 1, ChainLevel.Highest, Profile);
        for (_frame = 1; _frame <= (ulong)frames; _frame++)
        {
            Mine();
            reward = policy.Reward(work with { CollectedUnits = Pool.CollectedUnits(Profile.Tickets) });
            founders += reward.EmissionUnits - LaunchShares.TicketUnitsIn(reward);
            _market = TicketRules.Credit(_market, reward, Profile.Tickets);
            full += Lead() ? 1 : 0;
            _market = TicketRules.Advance(_market, _frame, ChainLevel.Highest, Profile);
            if (_frame % (ulong)Profile.CheckpointFrames == 0)
                _chain = _chain.WithCheckpoints(new Checkpoint(_frame, NewHash()));
            if (_frame % DayFrames == 0)
                days.Add((founders, Pool.PaidUnits));
        }
        var share = (double)LaunchShares.TicketShare(reward.EmissionUnits) * frames;
        var incomes = Array.ConvertAll(_keys, keys => keys.Sum(key => (double)_market.EscrowOf(key).Balance) / share);
        var paidKeys = Array.ConvertAll(_keys, keys => keys.Count(key => _market.EscrowOf(key).Tickets.Count > 0));
        return new(incomes, Array.ConvertAll(paidKeys, keys => incomes.Sum() * keys / paidKeys.Sum()), full)
        { Days = days };
    }

    void Mine()
    {
        var rounds = Pool.Targets.Where(one => one.Checkpoint + FinalityFrames <= _frame
            && one.Checkpoint + TicketTerms.LifeFrames >= _frame + MarginFrames).ToArray();
        if (rounds.Length == 0)
            return;
        var first = _waiting.Count;
        foreach (var (index, miner) in _miners.Index().Where(one => one.Item.FromFrame <= _frame))
        {
            var (number, target) = miner.Grinds ? rounds.MaxBy(static one => one.Target) : rounds[^1];
            var at = _chain.Checkpoints.First(past => past.At.Number == number).At;
            var tries = (FairLaunch.WinnersAtCeiling(Profile, miner.Cores) * Profile.Tickets.TriesMin)
                + _random.NextDouble();
            for (; tries >= 1; tries--)
            {
                var (key, output) = (_keys[index][_random.Next(miner.Keys)], new byte[2 * sizeof(long)]);
                BinaryPrimitives.WriteInt64BigEndian(output, _random.NextInt64());
                var ticket = new Ticket(at, _counter++, output, 0);
                // The winners of one frame arrive in any order.
                if (ticket.Wins(key, target))
                    _waiting.Insert(_random.Next(first, _waiting.Count + 1), new(miner, key, ticket, Pool.PotUnits));
            }
        }
    }

    /// <returns>Whether the frame had no room for a ticket.</returns>
    bool Lead()
    {
        _waiting.RemoveAll(one => one.LastFrame < _frame || one.Miner.IsLeftOut);
        var draw = _random.NextDouble();
        var leader = _miners.FirstOrDefault(miner => (draw -= miner.Leads) < 0);
        var offered = _waiting.Where(one => (leader is null ? one.Miner.Leads == 0 : ReferenceEquals(one.Miner, leader))
            && (!one.Miner.Hoards || Pool.PotUnits > one.PotUnits || one.LastFrame <= _frame + MarginFrames))
            .Take(TicketTerms.PerFrameMax + 1).ToArray();
        foreach (var winner in offered.Take(TicketTerms.PerFrameMax))
        {
            var (_, key, ticket, _) = winner;
            var paid = TicketRules.Pay(_chain, _market, ticket, key, key, _frame, Profile.Tickets);
            _market = paid.Market ?? throw new InvalidOperationException($"the simulation is void: {paid.Result}");
            _waiting.Remove(winner);
        }
        return offered.Length > TicketTerms.PerFrameMax;
    }

    Bytes32 NewHash()
    {
        var bytes = new byte[Bytes32.Length];
        _random.NextBytes(bytes);
        return new Bytes32(bytes);
    }

    /// <param name="PotUnits">When it was found.</param>
    sealed record Winner(Miner Miner, Bytes32 Key, Ticket Ticket, UInt128 PotUnits)
    {
        public ulong LastFrame => Ticket.Checkpoint.Number + TicketTerms.LifeFrames;
    }
}

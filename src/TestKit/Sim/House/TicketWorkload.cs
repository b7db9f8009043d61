using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Market;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.Scenarios;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The <c>tickets</c> workload: the members of a fair launch open its market. Miners send tickets, also twice,
/// forged, or for checkpoints that are later reverted, and withdraw their pay.</summary>
sealed class TicketWorkload
{
    public const string Kind = "tickets", ArePaid = "tickets-are-paid";

    const string Reverted = "ticket-reverted", Forged = "ticket-forged", Withdrawn = "ticket-pay-withdrawn",
        Adjusted = "target-lowered", Synced = "tickets-synced-by-snapshot";

    const int Miners = 5;

    /// <summary>A frame is still in memory when it becomes final, where the check of payments looks for it.</summary>
    const int ReelFrames = 64;

    static readonly MarketVote Vote = new(FairLaunch.SuggestedBond);

    readonly World _world;
    readonly HouseNetwork _network;
    readonly SimRandom _random;
    readonly SimMiner[] _miners;
    readonly Dictionary<int, FrameNode> _heads = [];
    ulong? _paidAtHealing;

    public TicketWorkload(World world, HouseNetwork network)
    {
        (_world, _network, _random) = (world, network, world.Stream("workload:tickets"));
        _miners = [.. Enumerable.Range(0, Miners).Select(_ => NewMiner())];
        world.On<AppendFrame>((node, append) => OnHead(node, append.Change));
        world.On<MoveHead>((node, move) => OnHead(node, move.Change));
        world.On<InstallChainStart>((_, install) => Hit(Synced, PaidAt(install.Start.Root) > 0));
        world.OnHeal(() => _paidAtHealing = _heads.Values.Select(PaidAt).DefaultIfEmpty().Max());
    }

    public static IReadOnlyList<string> Coverage { get; } = [Reverted, Forged, Withdrawn, Adjusted, Synced];

    /// <summary>A fair launch with fees, which prunes so soon that an absent node needs a snapshot.</summary>
    public static HouseSettings Adapt(Scenario scenario, HouseSettings settings) => !IsIn(scenario) ? settings
        : settings with
        {
            Chain = settings.Chain with { IsFairLaunch = true, ChargesFees = true },
            ReelFrames = ReelFrames,
            SnapshotFrames = HouseSettings.FastAging.SnapshotFrames,
        };

    public static string? Misfit(Scenario scenario) => !IsIn(scenario)
        || scenario is { Level: >= ChainLevel.Integrity, UpgradeShare: 0, Crypto: CryptoMode.Fake } ? null
        : $"{Kind} needs level = highest, crypto = fake and no upgrade-share";

    /// <summary>It outlasts the faults, so that <see cref="HaveAllPaid"/> can come true.</summary>
    public void Add(WorkloadSettings settings) => _world.After(
        _random.Exp(TimeSpan.Zero, TimeSpan.FromSeconds(1 / settings.PerSecond)), () =>
        {
            Act(_world.Nodes[_random.Below(_world.Nodes.Count)]);
            Add(settings);
        });

    /// <summary>Whether every node has paid a ticket since the faults ended.</summary>
    public bool HaveAllPaid() => _world.Core.All(node
        => _heads.GetValueOrDefault(node.Index) is { } head && PaidAt(head) > _paidAtHealing);

    static bool IsIn(Scenario scenario) => scenario.Workload.Any(static one => one.Kind == Kind);

    static ulong PaidAt(FrameNode node) => node.State.Market.Totals.Tickets!.Paid;

    SimMiner NewMiner() => new(_network, _network.Genesis, _random.Bytes(Bytes32.Length));

    void OnHead(SimNode node, HeadChange? change)
    {
        if (change is null)
            return;
        _heads[node.Index] = change.To;
        Hit(Reverted, change.Undone.Any(static undone => undone.Frame.Body.Requests.Any(Ticket.IsKindOf)));
        Hit(Withdrawn, change.To.State.Market.Escrows.Any(static escrow => escrow.Withdrawn > 0));
        var ceiling = _network.Genesis.Profile.Tickets.TargetMax;
        Hit(Adjusted, change.To.State.Market.Totals.Tickets!.Targets.Any(one => one.Target < ceiling));
    }

    void Act(SimNode node)
    {
        if (node is not { IsUp: true, View: HouseView view } || !_heads.TryGetValue(node.Index, out var head))
            return;
        var (market, miner) = (head.State.Market, _miners[_random.Below(Miners)]);
        var expires = head.Number + TicketTerms.LifeFrames;
        if (!market.IsOpen)
            view.Actors.Market.Tell(new SubmitOwn(Vote, head.Number), ActorRefs.NoSender);
        else if (_random.Chance(0.05) && market.EscrowOf(miner.Key) is var escrow)
            Submit(node, new(miner.Sign(new WithdrawEscrow(escrow.Available / 2, escrow.Withdrawn), expires)));
        else if (head.State.Checkpoints.LastOrDefault()?.At is { } at
            && market.Totals.Tickets!.TargetOf(at.Number) is { } target)
        {
            // A node stops listening to a key that has forged a ticket.
            var isForged = _random.Chance(0.1);
            miner = isForged ? NewMiner() : miner;
            var ticket = miner.Win(new TicketRound(at, target, 0), isForged);
            Hit(Forged, isForged);
            Submit(node, new(miner.Sign(ticket, expires)));
            if (_random.Chance(0.2))
            {
                var (other, again) = (_world.Nodes[_random.Below(_world.Nodes.Count)], miner.Sign(ticket, expires));
                _world.After(TimeSpan.FromSeconds(_random.Below(20)), () => Submit(other, new(again)));
            }
        }
    }

    static void Submit(SimNode node, SubmitRequest submit)
    {
        if (node is { IsUp: true, View: HouseView view })
            view.Actors.Consensus.Tell(submit, ActorRefs.NoSender);
    }

    void Hit(string name, bool isHit)
    {
        if (isHit)
            _world.Hit(name);
    }
}

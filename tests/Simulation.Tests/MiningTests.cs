using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>A holder without coins on a market with a fair launch, both with the production actors.</summary>
public sealed class MiningTests : IDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(5), Pause = TimeSpan.FromSeconds(4);

    // The built-in invariants assume one chain.
    readonly World _world = World.Create(1, new WorldOptions { BuiltIn = false });
    readonly SimMarket _market;
    readonly SimHolder _holder;

    public MiningTests()
    {
        var network = HouseNetwork.Build(_world, 1, HouseSettings.Devnet);
        _market = new SimMarket(_world, network, isFairLaunch: true) { Tickets = TicketGoal.Bond };
        _holder = _market.StartSeller(_market.File);
    }

    public void Dispose() => _world.Dispose();

    [Fact]
    public void It_earns_its_bond_once_the_market_opens_and_goes_on_only_if_its_owner_asks()
    {
        Assert.Equal(0, Until(static view => view.State == OfferStates.Closed).Tickets!.Tries);
        _world.Await(async () =>
        {
            await _market.OpenAsync();
            return true;
        }, Patience);
        var bonded = Until(static view
            => view is { State: OfferStates.Offered, Tickets.FollowsMarket: false } && view.NeededUnits == 0);
        Assert.Equal((_market.Bond, UInt128.Zero), (bonded.BondUnits, bonded.FundedUnits));
        Assert.Equal(bonded.TicketUnits, bonded.BondUnits + bonded.AvailableUnits + bonded.FeeUnits);
        Assert.Equal(bonded.Tickets!.Tries, Until(view => view.Frame > bonded.Frame + 16).Tickets!.Tries);

        Restart();
        Assert.Equal(0, Until(static view => view.Tickets?.State == TicketStates.Stopped).Tickets!.Tries);

        _market.Tickets = TicketGoal.Always;
        Restart();
        Until(static view => view.Tickets?.Paid > 0);
        _market.Node.Crash(CrashMode.KeepJournal);
        var waiting = Until(static view => view.Tickets!.State == TicketStates.Waiting).Tickets!;
        _market.Node.Start();
        // The frames stood still, so the winners of the outage are still valid.
        Assert.Equal(0, Until(view => view.Tickets!.Paid >= waiting.Won).Tickets!.Expired);
    }

    void Restart()
    {
        _holder.Node.Crash(CrashMode.KeepJournal);
        _holder.Node.Start();
    }

    HolderMarketView Until(Func<HolderMarketView, bool> holds)
    {
        for (var end = _world.Now + Patience; ;)
        {
            _world.Run(Pause);
            var holder = ((ExtendedActorSystem)_holder.Node.System!).Guardian.GetChild(["holder"]);
            var view = _world.Await(
                () => Asking.Ask<HolderProcessView>(holder, new GetHolderView(), Patience), Patience).Market;
            if (view is not null && holds(view))
                return view;
            Assert.True(_world.Now < end, $"{view}");
        }
    }
}

using QuilActors.Actors;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>What the health says about a member that stays away.</summary>
public sealed class AbsenceHealthTests : IDisposable
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    readonly World _world = World.Create(1);

    HouseView First => (HouseView)_world.Nodes[0].View!;

    AdminFeed Feed => First.Feed!;

    HealthIssue? Quorum => Feed.Status!.Health!.Issues.SingleOrDefault(one => one.Check == HealthModel.Quorum);

    public void Dispose() => _world.Dispose();

    [Fact]
    public void An_evicted_member_is_reported_until_it_returns()
    {
        IsolateLast(members: 4, 2 * Minute);
        Until(() => Feed.Vitals.Facts.ActiveMembers == 3);

        Assert.Matches("evicted.*`quil server remove ", $"{Quorum?.Message}; {Quorum?.Fix}");
        Assert.True(Feed.Status!.Health!.Ready);
        Until(() => Quorum is null);
    }

    [Fact]
    public void The_warning_says_how_long_compaction_has_waited_and_how_much_has_accumulated()
    {
        IsolateLast(members: 3, 2.5 * Minute);
        _world.Run(Minute / 60);
        _world.Await(() => First.Actors.Files.Ask<BucketCreated>(new CreateBucket("docs"), Minute), Minute);
        _world.Run(2.1 * Minute);

        Assert.EndsWith("compaction has waited for 2 min, and the log has grown to 1 MiB", Quorum?.Message);
        Assert.NotEqual(0, Feed.Vitals.Facts.Lifetime.Authors);
        Until(() => Feed.Vitals.Facts.Uncompacted == default);
    }

    void IsolateLast(int members, TimeSpan time)
    {
        var house = HouseSettings.Devnet with { ShardBits = 1, Dials = members, AdminTurn = Minute / 60 };
        HouseNetwork.Build(_world, members, house with { Chain = house.Chain with { IdleFramesMax = 24 } });
        _world.Run(Minute / 4);
        _world.At(_world.Now).Isolate(_world.Nodes[^1]).For(time);
    }

    void Until(Func<bool> holds)
    {
        _world.RunUntil(holds, 4 * Minute);
        Assert.True(holds(), $"{Feed.Vitals.Facts}");
    }
}

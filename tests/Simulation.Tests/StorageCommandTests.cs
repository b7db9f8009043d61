using QuilActors.Actors;
using QuilActors.Protocols.Admin;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests;

/// <summary>Operators' commands on whole nodes, with five holders at 2/4.</summary>
public sealed class StorageCommandTests
{
    [Fact]
    public void Changes_that_cannot_work_are_refused_with_the_reason()
    {
        using var world = new RecoveryWorld(intervalSeconds: 3_600);
        world.Put("a", "text");
        world.Backup();
        Refused(new SetStorageCode("6/4"), StorageRefusal.Invalid, "'6/4' is not valid");
        Refused(new SetStorageCode("4/7"), StorageRefusal.Conflict, "needs 2 more holders");
        Refused(new AddHolder("host:1"), StorageRefusal.Invalid, "'host:1' is not a holder's address");
        Refused(new AddHolder("h1", Name: "H2"), StorageRefusal.Conflict, "another holder is named H2");
        Refused(new AddHolder("h1", Zone: "a/b"), StorageRefusal.Invalid, "the zone 'a/b'");
        Refused(new AddHolder("h1", SizeBytes: 2), StorageRefusal.Invalid, "give a unit");
        Refused(new DrainHolder("h9"), StorageRefusal.NotFound, "no holder 'h9'");

        var name = Status(world).Holders.First(holder => holder.Pieces > 0).Name;
        Refused(new RemoveHolder(name), StorageRefusal.Conflict, $"quil storage drain {name}");
        world.Storage<StorageStatusView>(new DrainHolder($" {name.ToUpperInvariant()} "));
        Refused(new DrainHolder("h5"), StorageRefusal.Conflict, "without h5, the code 2/4 needs 1 more holder");
        world.Run(5);
        Assert.Equal(4, world.Storage<StorageStatusView>(new RemoveHolder(name)).Holders.Count);
        Assert.Equal("text", world.Get("a"));

        void Refused(StorageCommand command, StorageRefusal kind, string text)
        {
            var refusal = world.Storage<StorageRefused>(command);
            Assert.Contains(text, refusal.Message, StringComparison.Ordinal);
            Assert.Equal(kind, refusal.Kind);
        }
    }

    [Fact]
    public void Another_member_takes_over_and_every_member_names_the_unreadable_objects()
    {
        using var world = new RecoveryWorld(members: 3, intervalSeconds: 3_600);
        var members = world.World.Core.OrderBy(node => world.Network.IdentityOf(node).PublicKey).ToList();
        world.Member = members[2];
        world.Run(5);
        var first = Status(world).Steward;
        Assert.NotNull(first);
        members[0].Crash(CrashMode.LoseUnsynced);
        world.Put("a", "text");
        world.Run(30);
        Assert.True(Status(world) is { UnstripedBytes: 0, Stripes: 1, Steward: { } second } && second != first);

        world.Holders.Skip(1).ToList().ForEach(holder => holder.Node.Crash(CrashMode.LoseUnsynced));
        Assert.Equal([new("docs", "a", null)], world.Storage<StorageCheckView>(new CheckStorage()).Unreadable);
        world.Run(30);
        Assert.All(members[1..], node => Assert.StartsWith("1 of 1 stripes cannot be read",
            ((HouseView)node.View!).Feed!.Storage.Problems[0], StringComparison.Ordinal));

        members[1].Crash(CrashMode.LoseUnsynced);
        Assert.Equal(StorageRefusal.Unavailable, world.Storage<StorageRefused>(new DrainHolder("h2")).Kind);
        Assert.Equal(5, Status(world).Holders.Count);
    }

    static StorageStatusView Status(RecoveryWorld world) => world.Storage<StorageStatusView>(new GetStorageStatus());
}

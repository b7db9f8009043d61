using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class LostStripeTests
{
    const string Key = "object";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_history_learns_at_once_of_an_object_that_holders_have_lost_and_waits_for_absent_ones(bool isLost)
    {
        var tuning = StorageTuning.Devnet with { StripeAfter = TimeSpan.FromSeconds(1) };
        using var net = new AppNetwork(nodes: 1, house: new() { Holders = 3, Storage = tuning });
        var (objects, node) = (new SimAppObjects(() => net.Os()), net.World.Nodes[0]);
        var storage = ((HouseView)node.View!).Actors.Storage;
        foreach (var order in net.House.Holders.Select(object (one) => one.Addition).Append(new SetStorageCode("2/3")))
            net.Await(() => Asking.Ask<StorageStatusView>(storage, order, Deadlines.Files));
        net.Ask<object>(new CreateBucket(AppNames.Bucket));
        net.Await(() => objects.PutAsync(IAppObjects.Root, AppNames.Bucket, Key, new byte[50_000], false, default));
        for (var second = 0; node.Blobs.Count > 0; second++, net.Run(1))
            Assert.True(second < 300, "the block was not striped");
        foreach (var holder in net.House.Holders)
        {
            if (isLost)
                holder.Disk.Pieces.Clear();
            else
                holder.Unmount();
        }
        var (store, began) = (new DatabaseStore(net.Os(), objects, default), node.System!.Scheduler.MonotonicClock);

        var damage = Assert.Throws<DatabaseException>(() => net.Await(() => store.FetchAsync(Key)));

        Assert.Equal((DatabaseFault.Damaged, !isLost), (damage.Fault, damage.MayBeTemporary));
        var seconds = (node.System.Scheduler.MonotonicClock - began).TotalSeconds;
        Assert.InRange(seconds, isLost ? 0 : 10, isLost ? 5 : 25);
    }
}

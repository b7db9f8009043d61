using QuilActors.Actors.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim.Apps;

namespace QuilActors.Simulation.Tests.Apps;

/// <summary>Simulated apps must see the failures that the gateways report.</summary>
public sealed class SimAppObjectsTests
{
    [Fact]
    public void A_full_disk_is_no_transient_failure_and_leaves_no_upload_open()
    {
        using var net = new AppNetwork(nodes: 1);
        var (objects, disk) = (new SimAppObjects(() => net.Os()), net.World.Nodes[0].Blobs);
        net.Ask<BucketCreated>(new CreateBucket("docs"));

        disk.IsAtReserve = true;
        for (var attempt = 0; attempt < FilesManager.UploadsMax; attempt++)
        {
            var refusal = net.Await(() => Assert.ThrowsAsync<Refusal>(PutAsync));
            Assert.Equal(DatabaseFault.NoSpace, DatabaseException.From(refusal).Fault);
        }
        disk.IsAtReserve = false;

        Assert.True(net.Await(PutAsync));

        Task<bool> PutAsync() => objects.PutAsync(IAppObjects.Root, "docs", "key", new byte[100], false, default);
    }
}

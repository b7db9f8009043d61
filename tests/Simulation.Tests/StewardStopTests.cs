using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Net;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Tests.Shared;

namespace QuilActors.Simulation.Tests;

public sealed class StewardStopTests
{
    const string Steward = "/user/storage/steward", Recovery = "/user/storage/recovery";

    [Fact]
    public void A_steward_that_ends_after_any_request_sends_no_further_one()
    {
        using var world = new RecoveryWorld(intervalSeconds: 3_600);
        world.Backup();
        var inspector = Inspector.Of(world.Member.System!);
        // Its sibling also calls the holders, to check their headers.
        SuspendRecovery();
        var requests = 0;
        world.World.BeforeMessage += (node, path, message) => requests += node == world.Member
            && (path, message) is ("/user/net", SendVisitorRequest) or ("/user/shards", WriteOps) ? 1 : 0;
        for (var step = 1; step <= Tier.Count(fast: 24, all: 48, soak: 96); step++)
        {
            // The new instance stays suspended, so any request would come from the old one.
            EndAfter(step, () => inspector.Suspend(Steward) && inspector.Restart(Steward));
            Assert.True(inspector.Resume(Steward));
        }
        Assert.True(inspector.Resume(Recovery));
        world.Backup();
        Assert.Empty(world.Storage<StorageStatusView>(new GetStorageStatus()).Problems);
        SuspendRecovery();
        EndAfter(6, () => inspector.Stop(Steward));

        void SuspendRecovery()
        {
            Assert.True(inspector.Suspend(Recovery));
            world.Run(1);
        }

        void EndAfter(int step, Func<bool> end)
        {
            world.Put("a", $"version {step}");
            requests = 0;
            Assert.True(world.World.RunUntil(() => requests >= step, TimeSpan.FromMinutes(5)));
            Assert.True(end());
            // Requests that were sent before still leave their mailboxes.
            world.Run(0.001);
            requests = 0;
            world.Run(1);
            Assert.True(requests == 0, $"{requests} requests followed the end at request {step}");
        }
    }
}

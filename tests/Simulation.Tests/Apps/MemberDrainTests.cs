using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class MemberDrainTests : ProcessTest
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_app_moves_without_a_failed_request_and_long_before_the_lease_ends(bool hasDatabase)
    {
        RollOut(Deploy(WithWorker with { HasDatabase = hasDatabase }));
        var (old, began) = (Find("serve").Node, World.Now);

        UnderLoad(() =>
        {
            Net.Run(0.2);
            Assert.Empty(Net.Await(() => DrainAsync(old)));
        });

        Assert.InRange((World.Now - began).TotalSeconds, 0, 4);
        Net.Run(1);
        Assert.Equal("serve 1, work 1", Running);
        Assert.DoesNotContain(Processes.Running, one => one.Node == old);
    }

    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 15)]
    public void A_long_connection_delays_the_handover_only_by_the_stated_time(bool ignoresTerminate, int seconds)
    {
        RollOut(Deploy(Web with { HasDatabase = true }));
        var old = Find("serve");
        old.IgnoresTerminate = ignoresTerminate;
        var connection = Net.Ask<AppScope>(new GetAppScope(), old.Node.Index).Router.TryEnter(Live);
        Assert.NotNull(connection);
        var began = World.Now;

        Assert.Empty(Net.Await(() => DrainAsync(old.Node)));

        Assert.InRange((World.Now - began).TotalSeconds, seconds - 0.1, seconds + 1.5);
        Assert.False(old.IsRunning);
        Assert.True(Get(Via).IsOk);
    }

    [Fact]
    public void A_stop_of_all_members_moves_nothing_and_does_not_wait()
    {
        RollOut(Deploy(WithWorker with { HasDatabase = true }));
        var (planned, began) = (Live.Plan!.Instances, World.Now);

        Assert.All(Net.Await(() => Task.WhenAll(World.Nodes.Select(DrainAsync))), Assert.Empty);

        Assert.InRange((World.Now - began).TotalSeconds, 0, 1);
        Assert.Equal(planned, Live.Plan!.Instances);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_stop_keeps_the_copy_of_a_volume_only_if_its_log_has_rotted(bool hasRotted)
    {
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
        RollOut(Deploy(Web with { Volumes = ["/files"] }));
        Net.Apps.DatabaseOf(Find("serve")).Fill(pages: 90, randomBytes: 1_200, World.Stream("pages"));
        Net.Run(5);
        foreach (var node in World.Nodes.Where(_ => hasRotted))
            node.Blobs.Hashes.ToList().ForEach(hash => node.Blobs.Damage(hash, World.Stream("rot")));
        var primary = Find("serve").Node;

        Net.Await(() => Task.WhenAll(World.Nodes.Select(DrainAsync)));

        Assert.Equal(hasRotted, Net.Apps.Volumes.Folders.Single(one => one.Key.Node == primary).Value.IsLastCopy);
    }

    Task<string[]> DrainAsync(SimNode node)
        => new MemberDrain(node.System!, Net.Os(node.Index)).RunAsync(ProcessShutdown.Limit);
}

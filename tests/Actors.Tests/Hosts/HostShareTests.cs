using QuilActors.Actors.Apps;
using QuilActors.Actors.Hosts;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Tests.Services.Hosts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Hosts;

/// <summary>Neither a host nor a token can take what others need.</summary>
public sealed class HostShareTests : VirtualTest
{
    const long GiB = 1L << 30;

    [Fact]
    public void A_token_uses_up_only_its_own_rate()
    {
        var strangers = new HostStrangers();

        Assert.Equal(2 * HostRows.HostsMax, Enumerable.Range(0, 9_999).Count(_ => Presents("ended")));

        Assert.True(Presents("open"));

        bool Presents(string hash) => strangers.TryPresent(null!, hash, default);
    }

    [Fact]
    public void Aws_requests_leave_slots_to_other_pools_and_long_polls_give_theirs_up()
    {
        var shared = new SlotGate(Sys, HostLimits.Aws);
        var polls = new List<Task<IDisposable?>>();
        Do(() =>
        {
            foreach (var quota in Enumerable.Range(0, 4).Select(_ => QuotaOf("web")))
                polls.AddRange(Enumerable.Range(0, HostLimits.AwsStreamsMax).Select(_ => quota.EnterAsync().AsTask()));
            polls.Add(QuotaOf("vault").EnterAsync().AsTask());
            Assert.Equal((HostLimits.Aws.CallsPerApp, 1), (shared.RunningOf("web"), shared.RunningOf("vault")));
        });

        Assert.All(Await(() => Task.WhenAll(polls)), Assert.NotNull);

        AwsQuota QuotaOf(string pool) => new(Sys, shared, pool, static () => { });
    }

    [Fact]
    public void Aws_bytes_are_paced()
    {
        var quota = new AwsQuota(Sys, new(Sys, HostLimits.Aws), "web", static () => { });
        var began = Sys.Scheduler.MonotonicClock;

        Await(() => quota.PaceAsync(3L * HostLimits.ContentBytesPerSecond).AsTask());

        Assert.InRange((Sys.Scheduler.MonotonicClock - began).TotalSeconds, 2, 4);
    }

    [Fact]
    public void Hosts_keep_at_most_half_of_the_room_and_only_while_they_upload()
    {
        var (room, progresses) = (new SnapshotRoom(Sys, count => new byte[count]), true);
        var (peers, endless) = (new OneMember(room), new TaskCompletionSource());
        Task? held = null;
        Do(() => held = room.HoldForHostAsync(peers, 80 * GiB, () => progresses, () => endless.Task));
        Run(3 * HostLimits.RoomIdleMax);

        Assert.Equal(40 * GiB, room.ReservedBytes);
        Assert.True(Await(() => room.UploadAsync(peers, 40 * GiB, static () => Task.FromResult(true))));

        progresses = false;
        Run(2 * HostLimits.RoomIdleMax);
        Assert.Equal((true, 0), (held!.IsCompletedSuccessfully, room.ReservedBytes));
    }

    [Fact]
    public void A_claimed_size_counts_only_as_far_as_members_have_received_it()
    {
        var world = new HostedWorld();
        var batch = world.NextBatch(HostedWorld.Notes);
        var claimed = batch.Position with { Image = batch.Position.Image with { PageCount = (int)(GiB / 4_096) } };
        world.Append(HostedWorld.Notes, batch with { Position = claimed }).Open();
        Assert.Equal(GiB, world.Transact(tx => DatabaseRows.WorkingBytesOf(tx, HostedWorld.Notes)));
        Assert.InRange(Counted(), 0, GiB / 8);

        for (var count = 0; count < 32; count++)
            world.Upload(world.Primary(HostedWorld.Notes), world.NextPrefix(HostedWorld.Notes), 8 << 20);

        Assert.Equal(GiB, Counted());

        long Counted() => world.Transact(tx => HostUploadBudget.WorkingBytesOf(tx, HostedWorld.Notes));
    }

    [Fact]
    public void A_call_that_is_rebuilt_for_an_app_of_another_pool_breaks_an_invariant()
    {
        var world = new HostedWorld();
        var host = world.Transact(tx => HostRows.Find(tx, world.Primary(HostedWorld.Notes))!);

        Assert.False(Describes(host).IsRefusal);
        Assert.Throws<InvariantBrokenException>(() => Describes(host with { Key = default, Pool = "other" }));

        Answer Describes(HostRow caller)
            => world.Transact(tx => HostRights.RunRebuilt(tx, caller, DatabaseToolCalls.Describe(HostedWorld.Notes)));
    }

    sealed class OneMember(SnapshotRoom room) : IAppPeers
    {
        public IReadOnlyList<Bytes32> InReach => [];

        public Task<ReportingMember[]> CollectReportsAsync() => Task.FromResult<ReportingMember[]>(
            [new("a", IsSelf: true, new(new(100 * GiB, 0, 200 * GiB), room.ReservedBytes, [], []))]);

        public Task<PeerResponse?> AskAsync(
            Bytes32 member, DeployedApp app, string className, ReadOnlyMemory<byte> payload, TimeSpan timeout)
            => throw new NotSupportedException();
    }
}

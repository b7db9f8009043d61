using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Rollback;

namespace QuilActors.Actors.Tests.Admin;

public sealed class HealthModelTests
{
    static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    static readonly NodeStatus Well = new() { Name = "n1", PeerId = "", Version = "", Phase = NodePhase.Following };

    [Fact]
    public void A_node_that_cannot_serve_is_not_ready()
    {
        Expect(false, "startup", new() { IsStarting = true });
        Expect(false, "membership", new() { IsOutsider = true, ReadFailure = "refused" });
        Expect(false, "quorum", new() { ActiveMembers = 4, Unreachable = ["n3", "n4"], ReadFailure = "no majority" });
        Expect(false, "shards", new() { ReadFailure = "timed out" });
        Expect(false, "services", new() { Leaderless = Minute });
        Expect(false, "learner", new() { State = new(StateCheck.Local, StateParts.Shards) });
        Expect(false, "learner", new() { State = new(StateCheck.Confirmed, StateParts.Table | StateParts.Chat) });
        Expect(false, "clock", new() { IsClockDisputed = true });
        Expect(false, "clock", new(), Well with { ClockIsOff = true });
        Expect(false, "ports", new() { PortIssues = [new("ports", true, "443 is taken", "free it")] });
        Expect(false, "disk", new() { Disk = (50, 1000) });
        Expect(false, "chain", new() { IsOutsider = true }, Well with { Phase = NodePhase.Syncing });
    }

    [Theory]
    [InlineData("n3", "")]
    [InlineData("n2 n3", "this node reaches only 1 of 3 members: waiting for n2, n3")]
    public void A_node_in_a_minority_says_why_nothing_becomes_final(string absent, string reason)
        => Assert.Equal(reason, HealthModel.Apply(Well with { Final = new(8, default, 0, "") },
            new() { ActiveMembers = 3, Unreachable = absent.Split(' ') }).Final!.Reason);

    [Fact]
    public void Warnings_leave_a_node_ready()
    {
        Expect(true, "release", new() { ReplacedLibrary = "libssl.so.3" });
        Expect(true, "quorum", new() { ActiveMembers = 4, Unreachable = ["n4"] });
        Expect(true, "shards", new() { Lag = Minute });
        Expect(true, "learner", new() { State = new(StateCheck.Confirmed, StateParts.Finality | StateParts.Chat) });
        Expect(true, "disk", new() { Disk = (51, 1000) });
        Expect(true, "disk", new() { Disk = (500, 1000), AppsDisk = (100, 1000) });
        Expect(true, null, new() { Disk = (500, 1000), AppsDisk = (101, 1000) });
        Expect(true, "blocks", new() { LostBlocks = 1 });
        Expect(true, "disk", new() { SweeperLag = 20 * Minute });
        Expect(true, "blocks", new() { MissingBlocks = 1 });
        Expect(true, "repairs", new() { RecentRepairs = 1 });
        Expect(true, "release", new() { OlderMembers = ["n2"] });
        Expect(true, "proofs", new() { RecentProofs = (10, 100) });
        Expect(true, "proofs", new() { RecentProofs = (0, 4), ProofInterval = Minute });
        Expect(true, null, new() { RecentProofs = (0, 4), ProofInterval = Minute / 20 });
        Expect(true, null, new() { RecentProofs = (100, 30), Leaderless = Minute / 60, Disk = (11, 100) });
    }

    [Fact]
    public void The_limits_of_a_long_life_warn_at_four_fifths()
    {
        Expect(true, null, new() { Lifetime = new(204, 204, 716 << 10) });
        Expect(true, "limits", new() { Lifetime = new(205, 0, 0) });
        Expect(true, "limits", new() { Lifetime = new(0, 205, 0) });
        Expect(true, "limits", new() { Lifetime = new(0, 0, 717 << 10) });
    }

    [Fact]
    public void A_member_is_older_if_it_lacks_the_level_for_longer_than_a_start_takes()
    {
        var older = new OlderMembers();
        PeerView old = new() { Id = "old", Agent = "quilactors/0.1" }, unidentified = new() { Id = "unidentified" };
        var starting = old with { Id = "starting" };
        Assert.Empty(older.Find([old, starting, unidentified], Minute, ChainLevel.Floor));
        var started = starting with { Protocols = [ChainLevel.ProtocolId(ChainLevel.Floor)] };
        Assert.Equal(["old"], older.Find([old, started, unidentified], 2 * Minute, ChainLevel.Floor));
    }

    [Fact]
    public void Old_events_leave_the_window()
    {
        var window = new CounterWindow(2 * Minute);
        Assert.Equal([0, 2, 2, 0], ((long[])[5, 7, 7, 7]).Select((value, i) => window.Growth(value, i * Minute)));
    }

    [Fact]
    public void Lag_grows_only_while_a_replica_fails_to_catch_up()
    {
        var lag = new ReplicationLag();
        Assert.Equal((5, 0), Measure(5, 10, 0));
        Assert.Equal((5, 0), Measure(15, 20, 1));
        Assert.Equal((14, 1), Measure(16, 30, 2));
        Assert.Equal((0, 0), Measure(31, 30, 3));

        (int Batches, int Minutes) Measure(ulong own, ulong other, int minute)
        {
            lag.Measure([(0, VersionVector.Empty.With(default, own))],
                new[] { VersionVector.Empty.With(default, other) }.ToLookup(_ => 0u), minute * Minute);
            return ((int)lag.Batches, lag.Time.Minutes);
        }
    }

    [Fact]
    public void A_member_that_lags_states_its_progress_by_bytes_and_then_by_batches()
    {
        var meter = new CatchUpMeter();
        Assert.EndsWith("it has 10 % of the blocks, with 900 MiB to copy", Measure(80, 100, 0));
        Assert.EndsWith("it has 20 % of the blocks, with 800 MiB to copy; about 8 min left", Measure(80, 200, 1));
        Assert.EndsWith("20 batches behind the other members; about 60 s left", Measure(20, 1000, 3));
        Assert.EndsWith("20 batches behind the other members", Measure(20, 1000, 30));

        string Measure(long batches, long mebibytes, int minute)
        {
            meter.Measure(batches, mebibytes << 20, 1000 << 20, minute * Minute);
            var facts = new HealthFacts { ReadFailure = "timed out", LagBatches = batches, CatchUp = meter.Progress };
            return Assert.Single(HealthModel.Apply(Well, facts).Health!.Issues).Message;
        }
    }

    static void Expect(bool isReady, string? check, HealthFacts facts, NodeStatus? status = null)
    {
        var health = HealthModel.Apply(status ?? Well, facts).Health!;
        Assert.Equal((isReady, check), (health.Ready, health.Issues.SingleOrDefault()?.Check));
    }
}

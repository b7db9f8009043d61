using System.Security.Cryptography;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.Apps;
using QuilActors.TestKit.Sim.Durability;

namespace QuilActors.Simulation.Tests.Hosts;

public sealed class HostedAppTests : HostTest
{
    [Fact]
    public void An_app_on_a_host_serves_logs_and_is_measured_through_every_member()
    {
        var host = Assert.Single(AddHosts(1));
        Deploy(WithDatabase);
        var process = Assert.Single(Processes.Running);

        Do(() => process.Spec.OnOutput("hello"));
        Run(1);

        Assert.Equal((host.Node, host.Name), (process.Node, process.Spec.Environment["QUIL_NODE"]));
        Assert.Contains("AWS_SECRET_ACCESS_KEY", process.Spec.Environment.Keys);
        Assert.Equal(["a n1", "a n1 n2", "a n1 n2 n3"], Members.Select(one => Request(one.Name, one).Text));
        Assert.All(Members.Select(RuntimeOf), runtime =>
        {
            var (app, log) = (Live, Await(() => runtime.Members.ReadLogsAsync(new(App))));
            var instance = Assert.Single(Await(() => runtime.Processes.ListAsync(app)));
            Assert.Equal((host.Name, process.Usage), (instance.Node, instance.Usage));
            Assert.Single(log.Lines, one => one.Text.Contains("hello", StringComparison.Ordinal));
        });
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_archive_is_used_only_if_it_has_its_hash(bool isIntact)
    {
        AddHosts(1);
        var content = World.Stream("archive").Bytes(600_000);
        var archive = new AppFile("app", Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);
        content[^1] ^= (byte)(isIntact ? 0 : 1);
        Processes.Archives[archive.Sha256] = content;

        var outcome = Await(() => DeployAsync(Stateless with { Archives = [archive] }))!;

        Assert.Equal((isIntact, isIntact), (outcome.Error is null, Processes.Started.Count > 0));
        Assert.True(isIntact || outcome.Error!.Contains("other content", StringComparison.Ordinal), outcome.Error);
    }

    [Fact]
    public void Large_commits_segments_and_snapshots_restore_on_a_host_without_a_copy()
    {
        AddHosts(1);
        Deploy(WithDatabase);
        var (file, random) = (Apps.DatabaseOf(Processes.Running.Single()), World.Stream("pages"));
        for (var round = 0; round < 12; round++)
        {
            file.Fill(60, SimPages.PageSize, random);
            Assert.True(Request($"{round}").IsOk);
        }
        Run(70);
        var (pages, host) = (file.Pages.ToList(), Primary);

        Do(() => host.Node.ReplaceDisk(null));
        Do(host.Node.Start);
        Until(() => Request().IsOk, 20);

        var plan = DatabaseJson.Default.Decode<RestorePlan>(Call(DatabaseCalls.Locate(App, new())));
        Assert.True(plan.Snapshot.Position.Sequence > 1);
        Assert.True(pages.Zip(Apps.DatabaseOf(Processes.Running.Single()).Pages)
            .Count(static pair => pair.First.AsSpan().SequenceEqual(pair.Second)) == pages.Count);
    }

    [Fact]
    public void A_write_takes_two_round_trips_to_the_host_and_one_to_a_majority()
    {
        const int H = 40, M = 10;
        var host = Assert.Single(AddHosts(1));
        Deploy(WithVolume);
        foreach (var (from, to) in World.Nodes.SelectMany(_ => World.Nodes, static (from, to) => (from, to)))
        {
            var roundTrip = TimeSpan.FromMilliseconds(from == host.Node || to == host.Node ? H : M);
            World.Net.Set(from, to, new() { Latency = Latency.Fixed(roundTrip / 2) });
        }
        Run(10);

        var times = Enumerable.Range(0, 15).Select(number =>
        {
            Run(0.37);
            var began = World.Now;
            Assert.True(Request($"{number}", Members[number % 3]).IsOk);
            return (World.Now - began).TotalMilliseconds;
        }).Order().ToList();

        // The rest is for the disks. A call through a follower would take another M.
        Assert.InRange(times[times.Count / 2], (2 * H) + M, (2 * H) + (2 * M) - 1);
    }

    [Fact]
    public void A_standby_on_a_host_reads_the_log_every_five_seconds()
    {
        AddHosts(2);
        Deploy(WithVolume);
        var (standby, polls) = (Standby.Node, 0);
        World.On<MakeCall>((node, made) => polls += node == standby && made.Call.Action == "Locate" ? 1 : 0);

        Run(60);

        Assert.InRange(polls, 11, 12);
    }

    [Fact]
    public void A_host_without_apps_handles_a_few_messages_a_minute()
    {
        var (host, messages) = (Assert.Single(AddHosts(1)), 0);
        Run(10);
        World.BeforeMessage = (node, _, _) => messages += node == host.Node ? 1 : 0;

        Run(120);

        Assert.InRange(messages, 1, 10);
    }

    [Fact]
    public void A_copy_is_deleted_only_when_the_members_say_so()
    {
        var hosts = AddHosts(2);
        Deploy(WithVolume);
        var cutOff = Standby;
        var heal = World.Net.Isolate(cutOff.Node);

        Call(AppCalls.Remove(App, withData: true, purges: true)).Open();
        Run(150);

        Assert.Equal([cutOff], hosts.Where(HasCopy));
        Assert.Empty(Processes.Running);
        heal();
        Until(() => !HasCopy(cutOff), 120);
    }

    [Fact]
    public void An_app_moves_to_the_members_and_back_with_its_data()
    {
        var hosts = AddHosts(2);
        Deploy(WithVolume);

        Move(PoolNames.Members);
        Assert.Equal("a b", Request("b").Text);
        Assert.Contains(Assert.Single(Processes.Running).Node, Members);
        Until(() => !hosts.Any(HasCopy), 150);
        Move("web");

        Assert.Equal("a b c", Request("c").Text);
        Assert.NotNull(Primary);

        void Move(string pool) => Assert.Null(
            Await(() => ProcessWorkload.RollOutAsync(Cluster, Via, ProcessCalls.Move(App, pool)))!.Error);
    }
}

using QuilActors.Actors.Apps;
using QuilActors.Actors.Files;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Simulation.Tests.Apps;

public sealed class AppHealthTests : ProcessTest
{
    [Fact]
    public void Every_member_names_an_app_that_cannot_fail_over_with_the_causes()
    {
        var able = new ProcessSupport(null, "linux-x64", [new("node", "22.0.0", [])]);
        ProcessSupport[] machines = [able, able with { Runtimes = [] }, able with { Platform = "linux-arm64" }];
        Processes.SupportOf = node => machines[node.Index];
        Net.Ask<object>(new CreateBucket(AppNames.Bucket));
        RollOut(Deploy(Web with { Volumes = ["/files"], Runtimes = able.Runtimes, Platform = able.Platform }));
        Net.Run(5);
        Assert.All(World.Nodes, node
            => Assert.Matches("^failover: .* shop, which only (?=.*PATH)(?=.*arm64)", IssuesAt(node.Index)));

        (machines[1], machines[2]) = (able, able with { Problem = "bwrap is missing" });
        Net.Apps.Volumes.WithoutFuse.Add(World.Nodes[1]);
        Net.Run(42);
        Assert.Matches("(?=.*/dev/fuse)(?=.*bwrap)", IssuesAt(0));

        Net.Apps.Volumes.WithoutFuse.Clear();
        Net.Run(42);
        Assert.Empty(IssuesAt(0));
    }

    [Fact]
    public void Other_members_show_that_an_instance_approaches_its_disk_limit()
    {
        RollOut(Deploy(Web));
        Find("serve").Usage = new() { DiskWarning = "has written much" };
        Net.Run(11);

        Assert.Matches("^apps: on .*, web.1 of the app shop has written much", IssuesAt(Via));
    }

    [Fact]
    public void Every_member_names_the_server_whose_disk_returned_wrong_bytes()
    {
        RollOut(Deploy(Web));
        var faults = ScopeAt(1).Ports.Databases!.DiskFaults;
        faults.Note("the volume of wiki", count: 2);
        faults.Note("the database of shop");
        Net.Run(11);

        // Simulated members know each other only by their addresses.
        var server = Net.House.Identities[1];
        Assert.All(World.Nodes, node => Assert.Matches(
            $"^repairs: the disk of ({server.Name}|{server.Address.ToShortString()}) has returned wrong bytes 3 times, "
            + @"last in the database of shop; check or replace that disk; `quil server drain \1` [^;]*$",
            IssuesAt(node.Index)));
    }

    [Fact]
    public void The_warning_of_wrong_bytes_ends_a_day_after_the_last_finding()
    {
        var faults = new DiskFaults();
        Assert.Null(faults.Recent(TimeSpan.Zero));
        foreach (var day in (int[])[1, 5])
        {
            faults.Note("a stored block");
            Assert.NotNull(faults.Recent(TimeSpan.FromDays(day)));
            Assert.NotNull(faults.Recent(TimeSpan.FromDays(day + 0.9)));
            Assert.Null(faults.Recent(TimeSpan.FromDays(day + 1)));
        }
    }

    [Fact]
    public void A_published_port_that_is_taken_is_a_fault_unless_a_member_on_that_machine_has_it()
    {
        RollOut(Deploy(Web));
        var port = new TcpPortStatus(App, 2222) { Address = "0.0.0.0:2222", Machine = "a" };
        using var taken = ScopeAt(0).Ports.Tcp.Add(port with { Problem = "in use" });
        using (ScopeAt(1).Ports.Tcp.Add(port))
        {
            Net.Run(11);
            Assert.Empty(IssuesAt(0));
        }
        Net.Run(11);
        Assert.True(Assert.Single(Net.Ask<AppsHealth>(new GetAppsHealth()).Issues).IsFault);

        taken.SetProblem(null);
        Assert.Empty(IssuesAt(0));
    }

    [Fact]
    public void Of_two_snapshots_that_fit_only_alone_one_waits()
    {
        RollOut(Deploy(Web));
        Net.Apps.Volumes.HistoryDisks[World.Nodes[2]] = (40L << 30, 100L << 30);
        AppScope[] scopes = [ScopeAt(0), ScopeAt(1)];

        var outcomes = Net.Await(() => Task.WhenAll(scopes.Select(TryUploadAsync)));

        Assert.Equal([false, true], outcomes.Order());

        static async Task<bool> TryUploadAsync(AppScope scope)
        {
            try
            {
                return await scope.Snapshots.UploadAsync(scope.Peers, 20L << 30, async () =>
                {
                    await Actors.Asking.Delay(scope.System, TimeSpan.FromSeconds(15));
                    return true;
                });
            }
            catch (Refusal)
            {
                return false;
            }
        }
    }

    AppScope ScopeAt(int node) => Net.Ask<AppScope>(new GetAppScope(), node);
}

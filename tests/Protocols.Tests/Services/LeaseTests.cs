namespace QuilActors.Protocols.Tests.Services;

public sealed class LeaseTests
{
    const string Name = "backup", Owner = "me", Conflict = "ConflictException";

    [Fact]
    public void A_lease_outlives_its_leader_and_a_clock_that_jumps_and_the_next_token_is_higher()
    {
        var world = new TableWorld(3);
        var leases = new Caller(world, "lease");
        var Token = (long)leases.Do("Acquire", new { Name, Owner, TtlSeconds = 20 })["Token"]!;
        leases.Skip(3_600);
        leases.Refuses(Conflict, "Acquire", new { Name, Owner });
        world.Run(15);
        world.Leader.Crash();
        leases = leases with { Node = world.Nodes.First(node => node.Router is not null) };
        world.Run(19);
        leases.Refuses(Conflict, "Acquire", new { Name, Owner });

        var next = (long)leases.Do("Acquire", new { Name, Owner, WaitSeconds = 20 })["Token"]!;
        Assert.True(next > Token);
        leases.Refuses(Conflict, "Renew", new { Name, Token });
        leases.Refuses(Conflict, "Release", new { Name, Token });
        leases.Do("Release", new { Name, Token = next });
        Assert.Equal(0, world.Leader.Log.Rows.CountUnder("lease") + world.Leader.Log.Rows.CountUnder("alarm"));
    }

    [Fact]
    public void Tasks_go_by_priority_and_come_back_three_times_when_their_worker_is_lost()
    {
        var tasks = new Caller(new TableWorld(1), "task");
        foreach (var (data, priority) in ((string, int)[])[("c", 0), ("a", 200), ("b", 200)])
            tasks.Do("Submit", new { Data = data, Priority = priority });
        var taken = Enumerable.Range(0, 3).Select(_ => tasks.Do("Take", new { Owner, TtlSeconds = 5 })).ToList();
        Assert.Equal("abc", string.Concat(taken.Select(task => task["Data"])));
        tasks.Do("Finish", taken[0]);
        tasks.Do("Finish", taken[0]);
        tasks.Do("Cancel", taken[1]);
        tasks.Refuses(Conflict, "Renew", taken[1]);
        for (var again = 0; again < 3; again++)
            Assert.Equal("c", $"{tasks.Do("Take", new { Owner, TtlSeconds = 5, WaitSeconds = 10 })["Data"]}");
        tasks.Refuses(Conflict, "Finish", taken[2]);
        Assert.Equal("ResourceNotFoundException", tasks.Ask("Take", new { Owner, WaitSeconds = 10 }).Code);
        Assert.Equal(["Done", "Cancelled", "Failed"], taken.Select(task => $"{tasks.Do("Get", task)["State"]}"));
        tasks.Skip(86_400);
        Assert.Equal(0, tasks.Node.Log.Rows.CountUnder("task"));
    }
}

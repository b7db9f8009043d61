namespace QuilActors.Sandbox.Tests;

[Trait("speed", "slow")]
public sealed class NetworkHubTests(TestSandbox box) : IClassFixture<TestSandbox>
{
    [ContainerFact]
    public async Task A_service_reaches_only_the_addresses_of_its_networks_also_after_a_change()
    {
        await using var web = await ServeAsync(2, "front");
        await using var api = await ServeAsync(3, "back", "front");
        await using var db = await ServeAsync(4, "back");

        Assert.Equal(["2", "3"], await ReachedAsync(web));
        Assert.Equal(["2", "3", "4"], await ReachedAsync(api));
        Assert.Equal(["3", "4"], await ReachedAsync(db));
        await using var fromNode = await db.ConnectAsync(80, default);
        Assert.NotNull(fromNode);

        await db.DisposeAsync();
        await using var moved = await ServeAsync(4, "front");
        Assert.Equal(["2", "3", "4"], await ReachedAsync(web));
    }

    Task<List<string>> ReachedAsync(ISandboxedProcess from) => box.RunAsync(
        TestSandbox.Shell("for n in 2 3 4; do wget -qO- 172.30.0.$n/n 2> /dev/null; done; :") with { Inside = from });

    Task<ISandboxedProcess> ServeAsync(int number, params string[] networks)
    {
        var spec = ContainerTests.Spec($"echo {number} > /srv/n; httpd -h /srv; echo up; sleep 600");
        return RuncTests.StartAsync(
            box, spec with { Host = new("shop", number), Networks = networks, IsInternal = networks is ["back"] });
    }
}

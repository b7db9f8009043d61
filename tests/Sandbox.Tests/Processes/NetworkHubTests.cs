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

    [ContainerFact]
    public async Task An_internal_service_gets_no_answer_from_the_addresses_of_the_hubs_relays()
    {
        // Nothing listens there, so the hub's answer is a reset.
        const string script = "import socket; s = socket.socket(); s.settimeout(2); "
            + "s.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, b'eth0'); "
            + "print(s.connect_ex(('198.18.0.1', 80)) == 111)";
        await using var web = await ServeAsync(2, "front");
        foreach (var isInternal in (bool[])[true, false])
        {
            var spec = new ProcessSpec([], ["python3", "-c", script]) { Host = new("shop", 5) };
            Assert.Equal([$"{!isInternal}"], await box.RunAsync(spec with { IsInternal = isInternal }));
        }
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

using QuilActors.Actors;
using QuilActors.Actors.Hosts;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;
using QuilActors.Protocols.Services.Joining;
using QuilActors.TestKit.Sim;
using QuilActors.TestKit.Sim.House;

namespace QuilActors.Simulation.Tests.Hosts;

public sealed class HostAdmissionTests : HostTest
{
    [Fact]
    public void A_network_without_hosts_has_no_actor_for_them()
    {
        var paths = new HashSet<string>();
        World.BeforeMessage += (_, path, _) => paths.Add(path);

        Deploy(Stateless, PoolNames.Members);

        Assert.Contains(paths, path => path.Contains("/os/apps", StringComparison.Ordinal));
        Assert.DoesNotContain(paths, path => path.Contains("/os/hosts", StringComparison.Ordinal));
    }

    [Fact]
    public void A_stranger_causes_no_call_of_the_table_and_is_disconnected()
    {
        var (stranger, calls) = (new ScriptedHost(World, Network), 0);
        var (forged, ofServer) = (Issue(Invitee.Host), Issue(Invitee.Server));
        forged.Bytes[^1] ^= 1;
        World.On<MakeCall>((_, made) => calls += made.Call.Service is PoolCalls.Service or HostedCalls.Service ? 1 : 0);

        Func<IHostConnection, Task>[] attempts =
        [
            _ => stranger.ConnectAsync(Via),
            connection => new MemberContent(stranger.System, connection).GetAsync("db/", 1, null, default),
            connection => HostJoining.JoinAsync(connection, forged, onlyChecks: false, default),
            connection => HostJoining.JoinAsync(connection, ofServer, onlyChecks: false, default),
        ];
        Assert.All(attempts, attempt => Assert.Equal(Refusal.Denied, stranger.Await(
            () => Assert.ThrowsAsync<Refusal>(async () => await attempt(await stranger.DialAsync(Via)))).Code));
        Assert.NotEmpty(stranger.Open);
        Run(HostLimits.RequestWaitMax.TotalSeconds + 1);

        Assert.Equal((0, 0), (calls, stranger.Open.Count));
    }

    [Fact]
    public void Idle_strangers_are_limited_and_do_not_keep_a_new_host_out()
    {
        var (machine, token) = (new ScriptedHost(World, Network), Issue(Invitee.Host));
        Call(PoolCalls.Invite(new(token.Hash, "web", 1, 600, "test"))).Open();
        for (var count = 0; count < 3 * HostLimits.StrangersPerAddressMax; count++)
            machine.Await(() => machine.DialAsync(Via));
        Run(0.5);
        Assert.Equal(HostLimits.StrangersPerAddressMax, machine.Open.Count);

        var connection = machine.Await(() => machine.DialAsync(Via));

        var offer = machine.Await(() => HostJoining.JoinAsync(connection, token, true, default));
        Assert.Equal(("", "web"), (offer.Name, offer.Pool));
        Assert.InRange(offer.Time!.Value.Ticks - NodeClock.StartUtcTicks - World.Now.Ticks,
            -TimeSpan.TicksPerMinute, TimeSpan.TicksPerMinute);
        Assert.Equal("h1", machine.Await(() => HostJoining.JoinAsync(connection, token, false, default)).Name);
        Run(1);
        Assert.All(Members, member => machine.Await(() => machine.ConnectAsync(member)));
    }

    [Fact]
    public void A_removed_host_is_disconnected_and_told_so_only_with_a_majority()
    {
        var host = new ScriptedHost(World, Network, AddHosts(1)[0]);
        host.Await(() => host.ConnectAsync(Members[0]));

        Call(PoolCalls.Remove(host.Identity.PublicKey)).Open();
        Run(3);
        Assert.Empty(host.Open);
        Assert.Equal(HostedCalls.Removed, RefusalOf(0).Code);

        Do(() => World.Net.Partition([Members[1]], [Members[0], Members[2]]));
        Run(10);
        Assert.NotEqual(HostedCalls.Removed, RefusalOf(1).Code);

        Refusal RefusalOf(int member)
            => host.Await(() => Assert.ThrowsAsync<Refusal>(() => host.ConnectAsync(Members[member])));
    }

    [Fact]
    public void A_host_learns_the_members_and_the_leader_and_is_surveyed()
    {
        var host = new ScriptedHost(World, Network, AddHosts(1)[0]);
        var clients = Members.Select(member => host.Await(() => host.ConnectAsync(member))).ToList();
        Run(5);

        var settings = host.Await(() => clients[0].ReadSettingsAsync(default));
        var seen = Assert.IsType<ConnectedHost>(Await(() => Cluster.RunAsync(Via, async actors => (await (await actors
            .Files.Ask<IHostAcceptor>(new GetHostAcceptor(), Deadlines.Replica)).SurveyAsync()).Single())));

        Assert.Equal(clients.Select(one => one.Member).Order(), settings.Members.Select(one => one.Key));
        Assert.Single(clients, one => one.IsLeader);
        Assert.Equal(("script", 4), (seen.Version, seen.Usage!.Cores));
        Assert.InRange(seen.RoundTrip!.Value.TotalMilliseconds, 0.001, 10);
    }

    JoinToken Issue(Invitee invitee)
    {
        var ports = ((HouseView)Via.View!).Ports!;
        var account = new Account(ports.Genesis.FirstFilter, ports.ClusterKey) { Keys = ports.Keys };
        return JoinToken.Issue(account, ports.Genesis.FirstSelector(), [], World.Stream("token").Bytes, invitee);
    }
}

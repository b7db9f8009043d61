using System.Net;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.PortMapping;
using QuilActors.Protocols.PortMapping;

namespace QuilActors.Actors.Tests.PortMapping;

public sealed class MappedPortTests : VirtualTest
{
    const int Port = 8670;
    const string Own = ModelRouter.Own, Neighbour = "192.168.1.3";

    static readonly TimeSpan Check = PortLease.CheckInterval, Second = TimeSpan.FromSeconds(1);

    public static TheoryData<string> Protocols => [.. Enum.GetNames<MappingProtocol>()];

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_mapping_never_lapses_and_is_removed_at_the_end(string protocol)
    {
        var router = RouterWith(protocol);
        var port = Start(router);
        Assert.Equal("/ip4/203.0.113.7/tcp/8670", port.View.Address);
        AssertMappedFor(router, TimeSpan.FromHours(2.1));
        router.SecondsMax = 20;
        router.Restart();
        Run(Check);
        AssertMappedFor(router, TimeSpan.FromMinutes(5));
        Await(port.StopAsync);
        Run(2 * Check);
        Assert.Empty(router.PortsOf(Own));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void It_follows_a_restart_and_a_new_address_and_outlasts_a_short_silence(string protocol)
    {
        var router = RouterWith(protocol);
        var port = Start(router);
        Sys.EventStream.Subscribe(TestActor, typeof(OwnAddressChanged));
        router.Restart();
        router.IsSilent = true;
        Run(Check + (6 * Second));
        router.IsSilent = false;
        ExpectQuiet(this, Check);
        Assert.Equal([Port], router.PortsOf(Own));

        router.Outside = IPAddress.Parse("198.51.100.9");
        Expect<OwnAddressChanged>(Check + Second);
        Assert.Equal("/ip4/198.51.100.9/tcp/8670", $"{port.Address}");

        router.IsSilent = true;
        Expect<OwnAddressChanged>(2 * Check);
        AssertFailed(port, "does not answer");
        router.IsSilent = false;
        Expect<OwnAddressChanged>(2 * Check);
        Assert.Null(port.View.Problem);
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_taken_port_is_left_alone_and_the_other_one_is_kept(string protocol)
    {
        var router = RouterWith(protocol);
        router.Give(Port, Neighbour);
        var port = Start(router);
        Assert.Equal([Port], router.PortsOf(Neighbour));
        Assert.Contains("8670 was taken", port.View.Report, StringComparison.Ordinal);
        router.Restart();
        Run(2 * Check);
        Assert.Equal([Port + 1], router.PortsOf(Own));

        router.Give(Port + 1, Neighbour);
        Await(port.StopAsync);
        Assert.Equal([Port + 1], router.PortsOf(Neighbour));
    }

    [Theory]
    [MemberData(nameof(Protocols))]
    public void A_private_address_and_a_refusal_are_explained_and_leave_no_mapping(string protocol)
    {
        var router = RouterWith(protocol);
        (var outside, router.Outside) = (router.Outside, IPAddress.Parse("100.64.0.7"));
        var port = Start(router);
        AssertFailed(port, "private outside address 100.64.0.7");
        Assert.Empty(router.PortsOf(Own));
        (router.Outside, router.Refuses) = (outside, true);
        Run(Check);
        AssertFailed(port, "refuses to forward port 8670");
    }

    [Fact]
    public void UPnP_tries_a_few_ports_and_writes_a_permanent_mapping_once()
    {
        var router = RouterWith(nameof(MappingProtocol.Upnp));
        router.IsOnlyPermanent = true;
        for (var i = 0; i < UpnpClient.PortsMax; i++)
            router.Give(Port + i, Neighbour);
        var port = Start(router);
        AssertFailed(port, "port 8670 is taken");
        router.Restart();
        Run(TimeSpan.FromHours(2));
        Assert.Equal([Port], router.PortsOf(Own));
        Assert.Equal(UpnpClient.PortsMax + 1, router.Writes);
    }

    [Fact]
    public void Nothing_is_sent_from_a_public_address_or_removed_in_another_network()
    {
        var router = RouterWith(nameof(MappingProtocol.Pcp));
        (var home, router.Route) = (router.Route, new(IPAddress.Parse("192.0.2.1"), IPAddress.Parse("192.0.2.2")));
        var port = Start(router);
        Assert.Equal((0, null), (router.Requests, port.View.Problem));
        router.Route = null;
        Run(Check);
        AssertFailed(port, "no IPv4 router");

        router.Route = home;
        Run(2 * Check);
        router.Route = home! with { Local = IPAddress.Parse(Neighbour) };
        Await(port.StopAsync);
        Assert.Equal([Port], router.PortsOf(Own));
    }

    static void AssertFailed(MappedPort port, string cause)
    {
        Assert.Null(port.Address);
        Assert.Contains(cause, port.View.Problem, StringComparison.Ordinal);
    }

    ModelRouter RouterWith(string protocol)
        => new(Enum.Parse<MappingProtocol>(protocol), () => Sys.Scheduler.MonotonicClock);

    MappedPort Start(ModelRouter router) => Await(async () =>
    {
        var port = new MappedPort(Sys, router, Port, default);
        await port.WaitForFirstAttemptAsync();
        return port;
    });

    void AssertMappedFor(ModelRouter router, TimeSpan time)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += 7 * Second)
        {
            Run(7 * Second);
            Assert.Equal([Port], router.PortsOf(Own));
        }
    }
}

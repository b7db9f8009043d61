using System.Net;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>Where a redirected connection may go. Nothing here is contacted.</summary>
public sealed class OutboundAddressesTests
{
    const string Outside = "172.32.0.1", Member = "172.32.0.9";

    static readonly MemberPorts Members = new([IPAddress.Parse(Member)], [443]);

    [Theory]
    [InlineData("*", "public", Outside, 587, null)]
    [InlineData("*", "*", Outside, 443, null)]
    [InlineData("*", "*", Outside, 587, "must add \"tcp://a.test:587\" to quil.apps.outbound, or \"public\"")]
    [InlineData("tcp://a.test:587", "*", Outside, 587, null)]
    [InlineData("https://a.test", "public", Outside, 587, "app.conf needs outbound = [\"tcp://a.test:587\"]")]
    [InlineData("*", "public", "10.0.0.5", 25, "no public address")]
    [InlineData("*", "public", "127.0.0.1", 25, "no public address")]
    [InlineData("*", "public", "169.254.1.1", 80, "no public address")]
    [InlineData("*", "* tcp://10.0.0.5:25", "10.0.0.5", 25, null)]
    [InlineData("*", "public tcp://10.0.0.5:25", "10.0.0.5", 26, "no public address")]
    [InlineData("*", "public", Member, 443, null)]
    [InlineData("*", "public", Member, 22, "a member's port")]
    [InlineData("*", "public *", Member, 22, "a member's port")]
    [InlineData("*", "public", $"::ffff:{Member}", 22, "a member's port")]
    [InlineData("*", "public", $"64:ff9b::{Member}", 22, "a member's port")]
    [InlineData("tcp://a.test:22", "public", Member, 22, "a member's port")]
    [InlineData("tcp://a.test:22", "public *", Member, 22, null)]
    [InlineData("tcp://a.test:22", $"public tcp://{Member}:22", Member, 22, null)]
    public void A_connection_needs_both_lists_and_an_allowed_address(
        string ofApp, string ofOperator, string address, int port, string? reason)
    {
        var (rules, names, told) = Sandbox(ofApp, ofOperator);
        IPAddress[] found = [IPAddress.Parse(address)];

        var refusal = Record.Exception(() =>
        {
            var host = told.Require(new(told.Tell("a.test", found)[0], port)).Host;
            rules.RequireAddresses(host, port, found, names.OpensOnlyAsPublic(host, port) ? Members : null);
        });

        Assert.Contains(reason ?? "passed", refusal?.Message ?? "passed");
    }

    [Theory]
    [InlineData(Outside, true), InlineData("10.0.0.5", true)]
    [InlineData("10.0.0.6", false), InlineData("172.30.0.2", false), InlineData("2600::1", false)]
    public void A_name_has_its_real_address_unless_that_is_hidden_or_unusable(string text, bool isReal)
    {
        var (told, real) = (Sandbox("*", "* http://10.0.0.5 http://172.30.0.2").Told, IPAddress.Parse(text));
        var address = Assert.Single(told.Tell("a.test", [real]));
        Assert.Equal(isReal ? text : "198.18.0.1", $"{address}");
        Assert.Equal([address], told.Tell("a.test", [real]));
        Assert.Equal(new("a.test", 80, isReal ? real : null), told.Require(new(address, 80)));
    }

    [Fact]
    public void An_address_without_a_name_needs_public_which_only_an_operator_can_list()
    {
        var destination = IPEndPoint.Parse($"{Outside}:443");
        Assert.Throws<Refusal>(() => Sandbox("*", "*").Told.Require(destination));
        Assert.Throws<Refusal>(() => Sandbox("public", "*").Told.Require(destination));
        Assert.Equal(Outside, Sandbox("*", "public").Told.Require(destination).Host);
    }

    [Fact]
    public void The_least_recently_used_address_is_forgotten()
    {
        var told = Sandbox("*", "*").Told;
        IPEndPoint used = new(told.Tell("used", [])[0], 80), idle = new(told.Tell("idle", [])[0], 80);
        told.Require(used);
        for (var count = 1; count < OutboundAddresses.PairsMax; count++)
            told.Tell($"h{count}", [IPAddress.Parse(Outside)]);
        Assert.Equal("used", told.Require(used).Host);
        Assert.Throws<Refusal>(() => told.Require(idle));
    }

    static (OutboundRules Rules, OutboundNames Names, OutboundAddresses Told) Sandbox(string ofApp, string ofOperator)
    {
        var rules = new OutboundRules([.. ofOperator.Split(' ').Select(one => OutboundOrigin.ParseOfOperator(one)!)]);
        var names = new OutboundNames(rules, [ofApp]);
        return (rules, names, new(names, rules, isInStack: true));
    }
}

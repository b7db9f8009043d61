using System.Net;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The rules are pure functions, so no address here is contacted.</summary>
public sealed class OutboundRulesTests
{
    [Theory]
    [InlineData(" HTTPS://Api.Example:443/ ", "https://api.example")]
    [InlineData("https://*.example:8443", "https://*.example:8443")]
    [InlineData("http://[::1]:81", "http://[::1]:81")]
    [InlineData("http://2130706433:81", "http://127.0.0.1:81")]
    [InlineData("https://bücher.example", "https://xn--bcher-kva.example")]
    [InlineData("*", "*")]
    [InlineData("api.example", null)]
    [InlineData("https://api.example/path", null)]
    [InlineData("https://user@api.example", null)]
    [InlineData("ftp://api.example", null)]
    [InlineData("http://*.10.0.0.1", null)]
    public void Entries_are_normalized_or_refused(string text, string? expected)
        => Assert.Equal(expected, OutboundOrigin.Parse(text)?.ToString());

    [Theory]
    [InlineData("https://api.example", "https://API.example./a?b", true)]
    [InlineData("https://api.example", "http://api.example:443", false)]
    [InlineData("https://api.example", "https://api.example:444", false)]
    [InlineData("https://api.example", "https://api.example.test", false)]
    [InlineData("https://*.api.example", "https://a.b.api.example", true)]
    [InlineData("https://*.api.example", "https://api.example", false)]
    [InlineData("https://*.api.example", "https://myapi.example", false)]
    public void An_entry_covers_only_its_scheme_host_and_port(string entry, string url, bool covers)
        => Assert.Equal(covers, OutboundOrigin.Parse(entry)!.Covers(OutboundOrigin.Of(new Uri(url))!));

    [Fact]
    public void An_origin_must_be_in_both_lists()
    {
        var url = new Uri("https://api.example/?token=secret");
        Assert.Equal("api.example", Rules("*").RequireOrigin(url, ["https://api.example"]).Host);
        Assert.EndsWith("not allowed; app.conf needs: outbound = [\"https://api.example\"]",
            Assert.Throws<Refusal>(() => Rules("*").RequireOrigin(url, [])).Message, StringComparison.Ordinal);
        Assert.EndsWith("must add \"https://api.example\" to quil.apps.outbound",
            Assert.Throws<Refusal>(() => Rules().RequireOrigin(url, ["*"])).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("127.0.0.1 127.9.9.9 0.0.0.0 ::1 :: ::ffff:127.0.0.1")]
    [InlineData("10.0.0.1 172.31.255.255 192.168.1.1 100.64.0.1 fd00::1 fec0::1")]
    [InlineData("169.254.1.1 fe80::1 224.0.0.1 255.255.255.255 ff02::1 192.0.0.8 198.18.0.1")]
    [InlineData("::10.0.0.1 64:ff9b::10.0.0.1 64:ff9b:1::1 2002:a00:1:: 2001::1")]
    public void An_internal_address_needs_an_entry_with_its_number_and_port(string addresses)
    {
        foreach (var address in addresses.Split(' ').Select(IPAddress.Parse))
        {
            var others = Rules("*", "http://db.example:81", $"http://{new IPEndPoint(address, 82)}");
            Assert.Throws<Refusal>(() => others.RequireAddresses("db.example", 81, [address]));
            Assert.Single(others.RequireAddresses("db.example", 82, [address]));
        }
    }

    [Theory]
    [InlineData("172.32.0.1")]
    [InlineData("2600::1")]
    [InlineData("64:ff9b::172.32.0.1")]
    public void Only_the_public_addresses_of_a_name_are_used(string text) => Assert.Equal([IPAddress.Parse(text)],
        Rules("*").RequireAddresses("api.example", 443, [IPAddress.Loopback, IPAddress.Parse(text)]));

    static OutboundRules Rules(params string[] entries) => new([.. entries.Select(one => OutboundOrigin.Parse(one)!)]);
}

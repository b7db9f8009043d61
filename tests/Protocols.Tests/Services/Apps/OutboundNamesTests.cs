using System.Net;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

/// <summary>The names that a sandbox can resolve. Nothing here is contacted.</summary>
public sealed class OutboundNamesTests
{
    const string Question = "024442" + "0161" + "00" + "0001" + "0001";

    static readonly byte[] Query = Convert.FromHexString("ABCD0100" + "0001000000000000" + Question);

    [Theory]
    [InlineData("tcp://db.example:5432", "*", "5432")]
    [InlineData("*", "tcp://*.example:5432", "5432")]
    [InlineData("https://*.example", "https://db.example", "443")]
    [InlineData("*", "*", "80 443")]
    [InlineData("https://*.example", "https://api.example", "")]
    [InlineData("https://api.example", "*", "")]
    [InlineData("tcp://db.example:5432", "tcp://db.example:5433", "")]
    public void A_name_has_the_ports_that_both_lists_allow(string ofApp, string ofOperator, string ports)
        => Assert.Equal(ports, string.Join(' ', Names(ofApp, ofOperator).Resolve("db.example", out _)?.Ports ?? []));

    [Fact]
    public void A_TCP_entry_needs_a_port_and_is_no_URL_for_fetch()
    {
        Assert.Null(OutboundOrigin.Parse("tcp://db.example"));
        Assert.Null(OutboundOrigin.Of(new Uri("tcp://db.example:5432")));
    }

    [Fact]
    public void The_least_recently_resolved_name_is_forgotten_and_its_address_is_not_reused()
    {
        var names = Names("*", "*");
        var routes = Enumerable.Range(0, OutboundNames.NamesMax).Select(n => names.Resolve($"h{n}", out _)!).ToList();
        Assert.Same(routes[0], names.Resolve("h0", out _));
        routes.Add(names.Resolve("new", out var forgotten)!);
        Assert.Equal("h1", forgotten);
        Assert.Distinct(routes.Select(route => route.Address));
    }

    [Fact]
    public void A_response_repeats_the_question_as_it_was_spelled()
    {
        var query = DnsQuery.Parse(Query)!;
        Assert.Equal("db.a", query.Name);
        Assert.Equal("ABCD8180" + "0001000100000000" + Question + "C00C00010001000000050004" + "7F000001",
            Convert.ToHexString(query.Answer(IPAddress.Loopback)));
        Assert.Equal("ABCD8183" + "0001000000000000" + Question, Convert.ToHexString(query.NoSuchName()));
    }

    [Fact]
    public void Responses_truncated_queries_and_pointers_are_ignored()
    {
        Assert.Null(DnsQuery.Parse(DnsQuery.Parse(Query)!.NoSuchName()));
        Assert.All(Enumerable.Range(0, Query.Length), length => Assert.Null(DnsQuery.Parse(Query.AsSpan(0, length))));
        Assert.Null(DnsQuery.Parse([.. Query[..12], 0xC0, 12, .. new byte[300]]));
    }

    [Theory]
    [InlineData("db.example", true), InlineData("_a._tcp.db.example", true), InlineData("k._key.db.example", true)]
    [InlineData("a.db.example", false), InlineData("_tcp.example", false), InlineData("_tcp", false)]
    public void The_records_of_an_allowed_name_include_those_of_its_services(string name, bool isAllowed)
        => Assert.Equal(isAllowed, Names("tcp://db.example:1", "*").AllowsRecordsOf(name));

    [Fact]
    public void A_relayed_response_has_only_whole_answers()
    {
        var query = DnsQuery.Parse(Query)!;
        var answer = query.Answer(IPAddress.Loopback, IPAddress.Any);
        byte[] response = [0, 7, .. answer[2..11], 1, .. answer[12..], .. answer[^16..]];
        Assert.Equal((true, false), (query.IsAnsweredBy(response, 7), query.IsAnsweredBy(response, 8)));
        Assert.Equal(answer, query.Relay(response));
        for (var length = Query.Length; length < answer.Length; length++)
            Assert.Equal(query.Failure(), query.Relay(response[..length]));
    }

    static OutboundNames Names(string ofApp, string ofOperator)
        => new(new([OutboundOrigin.Parse(ofOperator)!]), [ofApp]);
}

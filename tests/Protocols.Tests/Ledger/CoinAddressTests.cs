using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class CoinAddressTests
{
    const string Hex = "b0ef9213e1af644d3c2ed975ca81f85c79cb1773abf7ba9806b7648ef0312f73";
    const string Text = "quil1krheyylp4ajy60pwm96u4q0ct3uuk9mn40mm4xqxkajgaup39aescqkzag";
    const string OnChain = "quil1pgdjc0dsa7fp8cd0v3xnctkewh9gr7zu0893wuat77afsp4hvj80qvf0wvh0cqcs";

    static readonly ChainId Chain = new(0x0a1b2c3d);

    [Theory]
    [InlineData("A1LQFN3A")]
    [InlineData("a1lqfn3a")]
    [InlineData("an83characterlonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11sg7hg6")]
    [InlineData("abcdef1l7aum6echk45nj3s0wdvt2fg8x9yrzpqzd3ryx")]
    [InlineData("11llllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllllludsr8")]
    [InlineData("split1checkupstagehandshakeupstreamerranterredcaperredlc445v")]
    [InlineData("?1v759aa")]
    public void The_valid_vectors_of_BIP_350_round_trip(string text)
    {
        Assert.True(Bech32m.TryDecode(text, out var prefix, out var groups));
        Assert.Equal(text, Bech32m.Encode(prefix, groups), ignoreCase: true);
    }

    [Fact]
    public void The_invalid_vectors_of_BIP_350_are_rejected()
    {
        string[] vectors =
        [
            " 1xj0phk", "\u007f1g6xzxy", "\u00801vctc34", "qyrz8wqd2c9m", "1qyrz8wqd2c9m", "y1b0jsk6g", "lt1igcx5c0",
            "an84characterslonghumanreadablepartthatcontainsthetheexcludedcharactersbioandnumber11d6pts4",
            "in1muywd", "mm1crxm3i", "au1s5cgom", "M1VUXWEZ", "16plkw9", "1p2gdwpf",
        ];
        Assert.All(vectors, text => Assert.False(Bech32m.TryDecode(text, out _, out _)));
    }

    [Fact]
    public void Both_forms_are_read_in_any_case_and_with_spaces_around()
    {
        foreach (var text in (string[])[Text, Hex, $" {Text.ToUpperInvariant()}\n", "Q" + Text[1..], $"\t{Hex} "])
        {
            Assert.True(CoinAddress.TryParse(text, out var address, out _));
            Assert.Equal((Hex, Text), ($"{address}", CoinAddress.Format(address)));
        }
    }

    [Fact]
    public void An_address_is_refused_on_every_chain_but_the_one_that_it_names()
    {
        Assert.True(CoinAddress.TryParse(Hex, out var owner, out _));
        Assert.Equal((OnChain, Chain), (CoinAddress.Format(owner, Chain), CoinAddress.ChainOf(OnChain)));
        foreach (var text in (string[])[OnChain, $" {OnChain.ToUpperInvariant()}\r\n", Text, Hex])
        {
            Assert.True(CoinAddress.TryParse(text, Chain, out var address, out _));
            Assert.Equal(owner, address);
        }
        Assert.All(Enumerable.Range(0, 32), bit => Assert.False(
            CoinAddress.TryParse(OnChain, new ChainId(Chain.Value ^ (1u << bit)), out _, out _)));
    }

    [Fact]
    public void No_mistyped_character_turns_an_address_into_one_of_another_chain() => Assert.All(
        Enumerable.Range(0, OnChain.Length).SelectMany(static at => Bech32m.Alphabet
            .Select(c => OnChain.Remove(at, 1).Insert(at, $"{c}"))).Except([OnChain]),
        static text => Assert.False(CoinAddress.TryParse(text, out _, out _)));

    [Fact]
    public void Every_wrong_missing_extra_or_swapped_character_is_detected()
    {
        var typos = Enumerable.Range(0, Text.Length).SelectMany(at => (Bech32m.Alphabet + "1bio").SelectMany(c => new[]
        {
            Text.Remove(at, 1), Text.Insert(at, $"{c}"), Text.Remove(at, 1).Insert(at, $"{c}"),
            Text.Remove(at, 1).Insert(Math.Max(0, at - 1), $"{Text[at]}"),
        }));
        string[] others = ["", Bech32m.Encode("test", new byte[52]), Bech32m.Encode("quil", [.. new byte[51], 1])];
        Assert.All(typos.Except([Text]).Concat(others), text => Assert.False(CoinAddress.TryParse(text, out _, out _)));
    }
}

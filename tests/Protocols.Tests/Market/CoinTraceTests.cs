using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Market;

/// <summary>How a light client learns what became of a request whose coins have all been spent.</summary>
public sealed class CoinTraceTests
{
    readonly TestMarket _market = new(isOpen: false, level: ChainLevel.Integrity);
    readonly TestParty _payer = new(100), _payee = new(101);
    readonly Coin _coin;

    public CoinTraceTests()
    {
        var id = _market.GiveCoin(_payer, 10);
        _coin = _market.Head.State.Coins.Find(id)!;
        _market.Run(3);
    }

    [Fact]
    public void A_payment_is_proved_after_its_payee_has_spent_the_coin()
    {
        var step = Paying(10);
        _market.Send([step.Signed!]);
        _market.Apply(_payee, new Transfer(step.Effect.Outputs[0].Id, TestChain.Fill(9)));

        Assert.Equal("", Trace(step).OutcomeOf(step, _payer.Address)!.Failure);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(10, false)]
    public void A_rival_request_is_never_taken_for_the_payment_and_missing_change_proves_the_failure(
        ulong units, bool isDecided)
    {
        var step = Paying(units);
        _market.Send([Paying(units).Signed!]);

        var outcome = Trace(step).OutcomeOf(step, _payer.Address);

        Assert.Equal(isDecided, outcome is not null);
        Assert.NotEqual("", outcome?.Failure);
    }

    [Fact]
    public void A_node_cannot_hide_an_output_or_show_other_frames()
    {
        var step = Paying(4);
        _market.Send([step.Signed!]);
        _market.Run(5);
        var (trace, query) = (Trace(step), CoinTrace.QueryFor(step, _coin.Id, _payer.Address));
        var (after, earlier) = (trace.After, Branch().First(node => node.Number == trace.Before.Header.Number));
        var hidden = after.Ranges.Select(range => range with { Records = [] });

        Assert.All<CoinTrace>(
        [
            trace with { After = after with { Ranges = [.. hidden] } },
            trace with { After = PastCoins.Of(earlier, query.Ids) },
            trace with { After = PastCoins.Of(_market.Head, query.Ids) },
            trace with { After = PastCoins.Of(earlier, query.Ids) with { Header = after.Header } },
            trace with { Before = PastCoins.Of(earlier, [TestChain.Fill(9)]) },
            trace with { Peaks = [.. trace.Peaks.Select(_ => Bytes32.Zero)] },
            trace with { Later = [.. trace.Later.Skip(1)] },
        ], forged => Assert.False(forged.Proves(query, _market.Head.Header)));
        Assert.Null(CoinTrace.Of([.. Branch().Take(3)], query));
    }

    OrderStep Paying(ulong units)
    {
        var funds = new Funds(_payer.Address, [_coin]);
        var priced = funds.Paying([new(_payee.Address, units)])!;
        var request = _market.Sign(_payer, priced.Body);
        return new(request.RequestHash(), RequestKind.Pay, 0, request.Expires, 0, true)
        {
            Signed = request,
            Effect = CoinEffect.Of(priced, request.RequestHash(), funds),
        };
    }

    FrameNode[] Branch() => [.. _market.Chain.Made.Reverse()];

    CoinTrace Trace(OrderStep step)
    {
        var query = CoinTrace.QueryFor(step, _coin.Id, _payer.Address);
        var trace = CoinTrace.Of(Branch(), query)!;
        Assert.True(trace.Proves(query, _market.Head.Header));
        return trace;
    }
}

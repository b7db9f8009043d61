using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class OrderBookTests
{
    static readonly Bytes32 Owner = ChainHashes.AddressOf(Bytes32.Zero), Payee = Bytes32.Zero;
    static readonly Coin[] Funds = [.. new uint[] { 5, 10, 10, 40, 40 }.Select(
        (amount, i) => Coin.Of(default, (uint)i, amount, Owner, 0))];

    OrderBook _book = new();

    /// <summary>Any request that was ever signed may be included on any branch until it expires. Restarts read any
    /// earlier copy of the book.</summary>
    [Fact]
    public void No_branch_pays_an_order_twice_and_final_or_failed_orders_are_reported_truly()
    {
        var reverts = 0;
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, signed, copies) = (new Random(seed), new List<Request>(), new List<byte[]>());
            UInt128[] amounts = [10, 3, 47, 11];
            _book = new();
            Array.ForEach(amounts, units => _book.Add("", new((Payee, units))));
            List<Tip> tips = [new(null, 0, Funds.Aggregate(CoinRules.None, (all, one) => all.With(one.Id, one)), [])];
            var (head, final) = (tips[0], tips[0]);
            for (var step = 0; step < 140; step++)
            {
                var isCalm = step >= 80;
                head = (!isCalm && random.Next(5) == 0 ? tips[random.Next(tips.Count)] : head)
                    .Next(signed.Where(_ => isCalm || random.Next(3) > 0).OrderBy(_ => random.Next()));
                tips.Add(head);
                if (isCalm || random.Next(30) == 0)
                {
                    final = head.Parent!;
                    tips = [final, head];
                }
                copies.Add(Canonical.ToArray(_book));
                if (seed % 4 == 0 && step == seed / 2)
                    Load(copies[random.Next(copies.Count)]);
                var view = new BranchView(head.Number, final.Number, final.Number, head.CoinsOf(Owner), head.Outcomes);
                if (Advance(view) is { } request)
                    signed.Add(request);
                Assert.Distinct(head.CoinsOf(Payee).Select(coin => coin.Amount));
            }
            Assert.Empty(_book.Open);
            reverts += _book.Orders.Sum(order => order.Reverts);
            foreach (var order in _book.Orders.Where(_ => seed % 4 != 0))
            {
                var isPaid = head.CoinsOf(Payee).Any(coin => coin.Amount == amounts[order.Id - 1]);
                Assert.Equal(isPaid ? OrderStatus.Final : OrderStatus.Failed, order.Status);
            }
        }
        Assert.InRange(reverts, 50, int.MaxValue);
    }

    [Theory]
    [InlineData(true, "Failed")]
    [InlineData(false, "Unknown")]
    public void A_payment_that_is_reverted_after_a_restart_is_reported_once_that_is_final(bool hasCoin, string status)
    {
        _book.Add("", new((Payee, 5)));
        var hash = Advance(View(0, 0))!.RequestHash();
        var applied = new Dictionary<Bytes32, Outcome> { [hash] = new(1, new(5, default), "", true) };
        Advance(View(5, 0) with { Outcomes = applied });
        Load(Canonical.ToArray(_book));
        Assert.Null(Advance(View(100, 0)));
        Assert.Single(_book.Waiting);
        Assert.Null(Advance(View(120, 100) with { Coins = hasCoin ? Funds : Funds[1..] }));
        Assert.Equal((status, 1), ($"{_book.Orders[0].Status}", _book.Orders[0].Reverts));
    }

    [Fact]
    public void A_payment_whose_frames_were_skipped_is_not_repeated()
    {
        _book.Add("", new((Payee, 5)));
        Advance(View(0, 0));
        Assert.Null(Advance(View(5_000, 4_990) with { Coins = Funds[1..], Oldest = 4_000 }));
        Assert.Equal(OrderStatus.Unknown, _book.Orders[0].Status);
    }

    static BranchView View(ulong head, ulong final)
        => new(head, final, final, Funds, new Dictionary<Bytes32, Outcome>());

    Request? Advance(BranchView view) => _book.Advance(view, default, default, Instant.FromUnixMilliseconds(1));

    void Load(byte[] stored) => Assert.True(Canonical.TryRead(stored, out _book!));

    sealed record Tip(Tip? Parent, ulong Number, MerkleMap<Coin> Coins, Dictionary<Bytes32, Outcome> Outcomes)
    {
        public Coin[] CoinsOf(Bytes32 owner) => [.. Coins.Where(coin => coin.Owner == owner)];

        public Tip Next(IEnumerable<Request> offered)
        {
            var (number, empty) = (Number + 30, ChainState.First(ProverRing.Of(Array.Empty<Member>())));
            var rules = new CoinRules(empty.With(0, empty.Shards, empty.Ring, empty.Scores, [], Coins), number);
            var outcomes = new Dictionary<Bytes32, Outcome>(Outcomes);
            foreach (var request in offered.Where(one => one.Expires >= number))
            {
                if (request.RequestHash() is var hash && outcomes.ContainsKey(hash))
                    continue;
                var isApplied = rules.Execute(request, hash) == RequestResult.Applied;
                outcomes[hash] = new(number, new(number, default), isApplied ? "" : "refused", true);
            }
            return new(this, number, rules.Coins, outcomes);
        }
    }
}

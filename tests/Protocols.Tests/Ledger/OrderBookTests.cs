using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Ledger.Orders;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Ledger;

public sealed class OrderBookTests
{
    static readonly Bytes32 Owner = ChainHashes.AddressOf(Bytes32.Zero), Payee = Bytes32.Zero;
    static readonly Coin[] Coins = CoinsOf(5, 10, 10, 40, 40);
    static readonly Instant Now = Instant.FromUnixMilliseconds(1);

    OrderBook _book = new();

    /// <summary>Any request that was ever signed may be included on any branch until it expires. Some restarts read an
    /// earlier copy of the book.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_branch_pays_an_order_twice_and_ended_orders_are_reported_truly(bool canPay)
    {
        var reverts = 0;
        for (var seed = 0; seed < 100; seed++)
        {
            var (random, signed, copies) = (new Random(seed), new List<Request>(), new List<byte[]>());
            UInt128[] amounts = [10, 3, 47, 11];
            _book = new();
            List<Tip> tips = [Tip.First(Coins)];
            var (head, final) = (tips[0], tips[0]);
            for (var step = 0; step < 140; step++)
            {
                if (step < amounts.Length)
                    _book.Add(OrderGoal.Pay(Payee, amounts[step]), Now);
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
                if (seed % 4 < 2 && step == amounts.Length + (seed / 2))
                    Restart(seed % 4 == 0 ? copies[random.Next(copies.Count)] : copies[^1]);
                signed.AddRange(Advance(head.View(final, canPay)));
                Assert.Distinct(head.CoinsOf(Payee).Select(coin => coin.Amount));
            }
            Assert.Empty(_book.Open);
            reverts += _book.Orders.Sum(order => order.Reverts);
            foreach (var order in _book.Orders.Where(_ => seed % 4 > 0))
            {
                var isPaid = head.CoinsOf(Payee).Any(coin => coin.Amount == amounts[order.Id - 1]);
                Assert.Equal(isPaid ? OrderStatus.Final : OrderStatus.Failed, order.Status);
            }
        }
        Assert.InRange(reverts, 50, int.MaxValue);
    }

    [Fact]
    public void Orders_take_different_coins_at_once_and_those_that_wait_share_a_request()
    {
        var (tip, signed) = (Tip.First(CoinsOf(1_000, 1_000)), new List<Request>());
        for (uint units = 1; units <= 10; units++)
        {
            _book.Add(OrderGoal.Pay(Payee, units), Now);
            signed.AddRange(Advance(tip.View(tip)));
        }
        Assert.Equal(2, signed.Count);

        tip = tip.Next(signed);
        tip = tip.Next([Assert.Single(Advance(tip.View(tip)))]);
        Advance(tip.View(tip));

        Assert.All(_book.Orders, order => Assert.Equal(OrderStatus.Final, order.Status));
        Assert.Equal(10, tip.CoinsOf(Payee).Length);
        Assert.False(_book.IsBusy);
    }

    [Theory]
    [InlineData(false, "Final")]
    [InlineData(true, "Unknown")]
    public void An_unsigned_order_goes_on_after_a_restart_unless_a_later_copy_has_spent_coins(bool isOld, string status)
    {
        var tip = Tip.First(CoinsOf(100));
        _book.Add(OrderGoal.Pay(Payee, 1), Now);
        var first = Advance(tip.View(tip));
        _book.Add(OrderGoal.Pay(Payee, 2), Now);
        Assert.Empty(Advance(tip.View(tip)));
        var copy = Canonical.ToArray(_book);
        tip = tip.Next(first);
        var lost = isOld ? Advance(tip.View(tip)) : [];

        Restart(copy);
        for (var i = 0; i < 8; i++)
            tip = tip.Next([.. Advance(tip.View(tip)), .. lost]);

        Assert.Equal(["Final", status], _book.Orders.Select(order => $"{order.Status}"));
        Assert.Equal([1, 2], tip.CoinsOf(Payee).Select(coin => (int)coin.Amount).Order());
    }

    [Fact]
    public void The_unsigned_order_of_a_killed_command_is_not_signed_by_a_later_one()
    {
        _book.Add(OrderGoal.Pay(Payee, 5), Now).SignBy = Now - TimeSpan.FromTicks(1);

        Assert.Empty(Advance(View(0, 0)));
        Assert.Equal(OrderStatus.Failed, _book.Orders[0].Status);
    }

    [Theory]
    [InlineData(true, "Failed")]
    [InlineData(false, "Unknown")]
    public void In_the_first_format_a_reverted_payment_is_reported_once_that_is_final(bool hasCoin, string status)
    {
        Restart(Fields.Join(WriteIncludedTransfer));
        Restart(Canonical.ToArray(_book));
        Assert.Empty(Advance(View(100, 0)));
        Assert.Single(_book.Waiting);
        Assert.Empty(Advance(View(120, 100) with { Funds = new(Owner, hasCoin ? Coins : Coins[1..]) }));
        Assert.Equal((status, 1), ($"{_book.Orders[0].Status}", _book.Orders[0].Reverts));
    }

    /// <summary>The wallet has not seen the frames, as on a market.</summary>
    [Theory]
    [InlineData("output", "Final", 0)]
    [InlineData("input", "Waiting", 1)]
    [InlineData("nothing", "Unknown", 0)]
    public void Only_an_output_proves_success_and_only_an_input_allows_a_repetition(
        string proved, string status, int repetitions)
    {
        _book.Add(OrderGoal.Pay(Payee, 5), Now);
        var output = Coin.Of(Advance(View(0, 0))[0].RequestHash(), 0, 5, Payee, 3);
        Coin[] unspent = proved switch { "output" => [output], "input" => [Coins[0]], _ => [] };

        var signed = Advance(View(5_000, 4_990) with
        {
            Funds = new(Owner, proved == "input" ? Coins : Coins[1..]),
            Oldest = 4_000,
            Proved = unspent.ToDictionary(coin => coin.Id),
        });

        Assert.Equal((status, repetitions), ($"{_book.Orders[0].Status}", signed.Count));
    }

    [Fact]
    public void A_claim_succeeds_by_its_own_coin_and_not_because_something_was_withdrawn()
    {
        var escrow = new Escrow(Owner) { Funded = 100 };
        var view = View(0, 0) with { Funds = new(Owner, []) { Escrow = escrow, Claimable = 100 }, Oldest = 1 };
        _book.Add(OrderGoal.Claim, Now);
        var hash = Advance(view)[0].RequestHash();

        Advance(Withdrawn(Payee));
        Assert.Equal(OrderStatus.Waiting, _book.Orders[0].Status);
        Advance(Withdrawn(hash));
        Assert.Equal((OrderStatus.Final, (UInt128)3), (_book.Orders[0].Status, _book.Orders[0].Burned));

        BranchView Withdrawn(Bytes32 origin) => Coin.Of(origin, 0, 97, Owner, 0) is var coin ? view with
        {
            Funds = new(Owner, [coin]) { Escrow = escrow with { Withdrawn = 97 } },
            Proved = new Dictionary<Bytes32, Coin> { [coin.Id] = coin },
        } : view;
    }

    [Fact]
    public void The_history_lists_receipts_and_payments_but_no_change()
    {
        var tip = Tip.First(CoinsOf(100, 7));
        _book.Add(OrderGoal.Pay(Payee, 30), Now);
        tip = tip.Next(Advance(tip.View(tip)));
        Advance(tip.View(tip));
        Advance(tip.View(tip) with { Funds = new(Owner, []) { Escrow = new(Owner) { Funded = 70 } } });

        Assert.Equal(["Funded 70", "Received 100", "Received 7", "Sent 30", "Spent 7"],
            _book.History.Entries.Select(entry => $"{entry.Kind} {entry.Units}").Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_history_is_bounded_and_lists_no_coin_twice()
    {
        var view = View(9, 9) with { Funds = new(Owner, CoinsOf([.. Enumerable.Range(1, 3_000)])) };
        Advance(view);
        Restart(Canonical.ToArray(_book));
        Advance(view);

        Assert.Equal((History.EntriesMax, 2_001), (_book.History.Entries.Count, _book.History.Dropped));
        Assert.Equal(3_000 * 3_001 / 2, _book.History.Entries.Sum(entry => (int)entry.Units));
        Assert.InRange(Canonical.ToArray(_book).Length, 0, 200_000);
    }

    [Fact]
    public void Dust_displaces_neither_a_payment_nor_a_large_receipt()
    {
        var tip = Tip.First(CoinsOf(100));
        _book.Add(OrderGoal.Pay(Payee, 30), Now);
        tip = tip.Next(Advance(tip.View(tip)));
        Advance(tip.View(tip));

        var dust = Enumerable.Range(1, 1_500).Select(at => Coin.Of(default, (uint)at, 1, Owner, 0));
        Advance(tip.View(tip) with { Funds = new(Owner, [.. tip.CoinsOf(Owner), .. dust]) });

        Assert.Equal(["Summed 503", "Received 100", "Sent 30"],
            _book.History.Entries.Where(entry => entry.Units > 1).Select(entry => $"{entry.Kind} {entry.Units}"));
    }

    [Theory]
    [InlineData("own", "Change")]
    [InlineData("other", "Received")]
    [InlineData("forged", "Found")]
    public void A_coin_is_a_receipt_only_if_somebody_else_has_signed_its_request(string signer, string kind)
    {
        var (key, body) = (ChainHashes.AddressOf(Owner), new PricedRequest(new Pay([default], [new(Owner, 5)])));
        var request = body.ToRequest(default, 0, 9, signer == "own" ? key : Owner) with { Signature = new byte[64] };
        Coin[] coins = [Coin.Of(signer == "forged" ? default : request.RequestHash(), 0, 5, Owner, 3)];

        var origins = new CoinOrigins([request]).KindsOf(coins, key);
        Advance(View(9, 9) with { Funds = new(Owner, coins), Origins = origins });

        Assert.Equal(kind, $"{Assert.Single(_book.History.Entries).Kind}");
    }

    [Fact]
    public void A_payment_to_oneself_is_not_listed_and_no_entry_is_older_than_its_frame()
    {
        var (tip, time) = (Tip.First(CoinsOf(100)), Now + TimeSpan.FromHours(1));
        _book.Add(OrderGoal.Pay(Owner, 30), Now);
        tip = tip.Next(Advance(tip.View(tip) with { Time = time }));
        Advance(tip.View(tip));

        Assert.Equal(OrderStatus.Final, _book.Orders[0].Status);
        Assert.Equal([(HistoryKind.Received, time)], _book.History.Entries.Select(one => (one.Kind, one.Seen)));
    }

    [Fact]
    public void The_payer_keeps_the_id_of_the_payee_s_coin()
    {
        (_book.HasCoinIds, var tip) = (true, Tip.First(CoinsOf(100)));
        _book.Add(OrderGoal.Pay(Payee, 30), Now);
        tip = tip.Next(Advance(tip.View(tip)));
        Advance(tip.View(tip));
        Restart(Canonical.ToArray(_book));

        var id = Assert.Single(tip.CoinsOf(Payee)).Id;
        Assert.Equal((id, id), (_book.Orders[0].Coin, _book.History.Entries.Single(one => one.Order == 1).Coin));
    }

    [Fact]
    public void A_payment_of_everything_leaves_what_has_arrived_since_the_user_agreed()
    {
        var tip = Tip.First(CoinsOf(100, 50));
        _book.Add(OrderGoal.PayAll(Payee, 100), Now);
        for (var i = 0; i < 4; i++)
            tip = tip.Next(Advance(tip.View(tip)));

        Assert.Equal((OrderStatus.Final, 100), (_book.Orders[0].Status, (int)Funds.Sum(tip.CoinsOf(Payee))));
    }

    [Fact]
    public void A_light_client_counts_a_frame_as_executed_only_after_the_pulses_that_order_it()
    {
        var mark = default(ExecutionMark).After(frame: 100, pulse: 50, delayPulses: 2);

        Assert.Equal(0UL, mark.After(900, 51, 2).ExecutedUpTo);
        Assert.Equal(100UL, mark.After(900, 51, 2).After(908, 52, 2).ExecutedUpTo);
    }

    /// <summary>A book of the first format with one order, whose transfer of the first coin frame 1 has included.
    /// </summary>
    static void WriteIncludedTransfer(CanonicalWriter writer)
    {
        writer.Count(1);
        writer.I64(1);
        writer.Text("transfer");
        writer.U8((byte)OrderStatus.Included);
        writer.Text("");
        writer.U64(1);
        writer.U128(0);
        writer.Count(0);
        Canonical.WriteHashes(writer, [Coins[0].Id]);
        writer.Count(1);
        writer.B32(Owner);
        writer.U8((byte)RequestKind.Transfer);
        writer.U64(0);
        writer.U64(BranchView.ExpiryFrames);
        writer.U128(0);
        writer.Flag(true);
        writer.Flag(true);
        new Outcome(1, new(5, default), "", true).Write(writer);
    }

    static Coin[] CoinsOf(params int[] amounts)
        => [.. amounts.Select((amount, i) => Coin.Of(default, (uint)i, (uint)amount, Owner, 0))];

    static BranchView View(ulong head, ulong final)
        => new(head, final, final, new(Owner, Coins), new Dictionary<Bytes32, Outcome>());

    IReadOnlyList<Request> Advance(BranchView view)
        => _book.Advance(view, request => request with { Signature = new byte[64] }, Now);

    void Restart(byte[] stored)
    {
        Assert.True(Canonical.TryRead(stored, out _book!));
        _book.Recover();
    }

    sealed record Tip(Tip? Parent, ulong Number, MerkleMap<Coin> Coins, Dictionary<Bytes32, Outcome> Outcomes)
    {
        public static Tip First(Coin[] coins)
            => new(null, 0, coins.Aggregate(CoinRules.None, (all, one) => all.With(one.Id, one)), []);

        public Coin[] CoinsOf(Bytes32 owner) => [.. Coins.Where(coin => coin.Owner == owner)];

        public BranchView View(Tip final, bool canPay = true)
            => new(Number, final.Number, final.Number, new(Owner, CoinsOf(Owner)) { CanPay = canPay }, Outcomes);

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

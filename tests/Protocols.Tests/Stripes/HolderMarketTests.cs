using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;
using static QuilActors.Protocols.Tests.Consensus.TestMarket;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>A holder's offer, proofs and notices, against the chain's own rules.</summary>
public sealed class HolderMarketTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_amount_that_it_asks_for_funds_its_offer_and_further_coins_stay(bool chargesFees)
    {
        var holder = new TestHolder(units: 0, chargesFees);
        Assert.Equal(OfferStates.Unfunded, holder.Market.Plan!.State);
        holder.Chain.GiveCoin(holder.Party, (ulong)holder.Market.Plan.NeededUnits);
        holder.RunUntil(() => holder.Market.Plan.State == OfferStates.Offered);
        Assert.Equal(TestHolder.SizeBytes, (int)holder.Escrow.Bond);
        var coin = holder.Chain.GiveCoin(holder.Party, Wealth);
        holder.Run(8);
        Assert.NotNull(holder.Chain.Head.State.Coins.Find(coin));
    }

    [Fact]
    public void The_offer_follows_the_room_on_the_disk_but_not_its_small_changes()
    {
        const int Half = TestHolder.SizeBytes / 2;
        var holder = new TestHolder();
        (int Free, int Offered)[] steps = [(Half + 1, Half), (Half - 1, Half), (4 * Half, 2 * Half)];
        foreach (var (free, offered) in steps)
        {
            holder.Disks.FreeBytes = free;
            holder.Run(Term);
            Assert.Equal(offered, (int)holder.Chain.State.OfferOf(holder.Party.Key)!.SizeBytes);
        }
    }

    [Fact]
    public void Replacing_all_pieces_and_restarting_loses_no_proof()
    {
        var holder = new TestHolder();
        var account = holder.Account();
        var pieces = holder.Store(account, 1);
        for (var round = 0; round < 8; round++)
        {
            holder.Run(19);
            pieces = holder.Store(account, 1, pieces);
            holder.Restart();
            Assert.InRange(holder.Chain.DealOf(account, holder.Party).IdlePeriods, 0, 1);
        }
        holder.RunUntil(() => holder.Disks.Disks[account.Key].Pieces.Count == 1);
        Assert.Equal(HolderFault.None, holder.Get(account, pieces[0]));
        Assert.True(holder.Escrow.RentEarned > 0);
        Assert.Equal(holder.Chain.EscrowOf(account).RentPaid, holder.Escrow.RentEarned);
    }

    [Fact]
    public void Lost_pieces_earn_nothing_and_are_reported()
    {
        var holder = new TestHolder();
        var account = holder.Account();
        holder.Store(account, 2);
        holder.Disks.Disks[account.Key].Pieces.Clear();
        holder.Run(2 * Period + 16);
        Assert.Equal(UInt128.Zero, holder.Escrow.RentEarned + holder.Escrow.EmissionEarned);
        Assert.NotEmpty(holder.CoreOf(account).Log.Damaged);
        Assert.True(HolderViews.Of(holder.Accounts, holder.Market, null).Deals[0].LastPeriod!.HasFailed);
    }

    [Theory]
    [InlineData("arrears")]
    [InlineData("limit")]
    [InlineData("end")]
    public void Unpaid_pieces_are_served_for_a_term_and_then_deleted(string cause)
    {
        var holder = new TestHolder();
        var (account, paying) = (SmallAccount(holder), holder.Account());
        var (piece, other) = (holder.Store(account, 3)[0], holder.Store(paying, 1)[0]);
        var deal = holder.Chain.DealOf(account, holder.Party);
        if (cause == "limit")
            holder.Chain.Apply(account, Limit(account, holder.Party, 1));
        if (cause == "end")
            holder.Chain.Apply(account, new EndDeal(account.Key, deal.Holder, 0, deal.OpenedAt));
        holder.RunUntil(() => holder.Warnings.Count > 0);
        var deadline = holder.Chain.Head.Number + Term;

        holder.Run(Term - 2);
        holder.Restart();
        holder.Put(account, HolderFault.Full);
        Assert.Equal(HolderFault.None, holder.Get(account, piece));
        holder.RunUntil(() => !holder.Disks.Disks.ContainsKey(account.Key));
        Assert.InRange(holder.Chain.Head.Number, deadline, deadline + 3 * Period);
        Assert.Equal(HolderFault.None, holder.Get(paying, other));
    }

    [Fact]
    public void Frames_alone_do_not_end_a_notice()
    {
        var holder = new TestHolder { StoppedClock = new Instant(TimeSpan.TicksPerDay) };
        var account = holder.Account();
        var piece = holder.Store(account, 3)[0];
        holder.Chain.Apply(account, Limit(account, holder.Party, 1));
        holder.Run(1);
        holder.Restart();
        holder.Run(2 * Term);
        Assert.Equal(HolderFault.None, holder.Get(account, piece));
        holder.StoppedClock += TimeSpan.FromSeconds(Term);
        holder.RunUntil(() => holder.Disks.Disks.Count == 0);
    }

    [Fact]
    public void Paying_the_arrears_withdraws_the_notice()
    {
        var holder = new TestHolder();
        var account = SmallAccount(holder);
        var piece = holder.Store(account, 3)[0];
        holder.RunUntil(() => holder.Warnings.Count > 0);
        holder.Chain.Apply(account, new FundEscrow(holder.Chain.GiveCoin(account, Wealth), account.Address));
        holder.Run(2 * Term);
        Assert.Equal(HolderFault.None, holder.Get(account, piece));
        holder.Put(account);
    }

    [Fact]
    public void A_briefly_raised_limit_or_reopened_deal_does_not_restart_the_notice()
    {
        var lifted = default(DealStanding)
            .Next(1, DealNotice.OverLimit, 100, default).Next(9, DealNotice.None, 600, default);
        Assert.Equal(120UL, lifted.Next(1, DealNotice.OverLimit, 610, default).NoticeAt);
        Assert.Equal(120UL, lifted.Next(0, DealNotice.Ended, 610, default).NoticeAt);
        Assert.Equal(1_200UL, lifted.Next(1, DealNotice.OverLimit, 1_200, default).NoticeAt);
        Assert.Equal(610UL, lifted.Next(9, DealNotice.Leaving, 610, default).NoticeAt);
    }

    [Fact]
    public void Leaving_returns_the_bond_even_if_an_account_never_moves_its_pieces()
    {
        var holder = new TestHolder();
        var account = holder.Account();
        var piece = holder.Store(account, 2)[0];
        holder.Accounts.SetLeaving(true);
        holder.Restart();
        holder.Put(account, HolderFault.Full);
        holder.Run(Term);
        Assert.Equal(HolderFault.None, holder.Get(account, piece));
        holder.RunUntil(() => holder.Market.Plan!.State == OfferStates.Left);
        Assert.True(holder.Escrow.Available > Wealth);
        Assert.Equal(UInt128.Zero, holder.Escrow.Bond);
        Assert.Empty(holder.Disks.Disks);
    }

    /// <summary>It can pay for four pieces and one term.</summary>
    static TestParty SmallAccount(TestHolder holder)
        => holder.Account(4, (ulong)(Terms.RentPerTerm(4 * PieceBytes, Price) + Terms.Deposit(Bond)));
}

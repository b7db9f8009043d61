using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Tests.Consensus;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit;
using static QuilActors.Protocols.Tests.Consensus.TestMarket;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>What a holder does with the pieces of a deal that its market no longer has.</summary>
public sealed class EndedDealTests
{
    readonly TestHolder _holder = new() { TrashTime = TimeSpan.FromSeconds(Period) };
    readonly TestParty _account;
    readonly Bytes32 _piece;

    public EndedDealTests()
    {
        _holder.Restart();
        _account = _holder.Account();
        _piece = _holder.Store(_account, 3)[0];
        var deal = _holder.Chain.DealOf(_account, _holder.Party);
        _holder.Chain.Apply(_account, new EndDeal(_account.Key, deal.Holder, 0, deal.OpenedAt));
        while (_holder.Chain.State.DealOf(_account.Key, deal.Holder) is not null)
            _holder.Chain.Step([]);
    }

    MemoryHolderDisk Disk => _holder.Disks.Disks[_account.Key];

    bool IsServed => _holder.Get(_account, _piece) == HolderFault.None;

    [Fact]
    public void Even_without_a_list_they_get_the_notice_and_the_trash_time()
    {
        Disk.Log.Clear();
        _holder.Restart();
        _holder.Run(Term + Period - 2);
        Assert.True(IsServed);
        _holder.Run(8);
        Assert.Empty(_holder.Disks.Disks);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_deal_that_was_not_seen_on_this_chain_is_kept_until_it_is_pruned(bool wasOnAnotherChain)
    {
        Disk.State = wasOnAnotherChain ? (DealState.Decode(Disk.State) with { Market = _piece }).Encode() : [];
        _holder.Restart();
        _holder.Run(Term + 2 * Period);
        Assert.True(IsServed);
        Assert.Contains("knows no deal", Assert.Single(_holder.Warnings), StringComparison.Ordinal);
        _holder.Put(_account, HolderFault.Full);
        _holder.Accounts.Execute(TrashOrder.Prune);
        _holder.Run(Period + 8);
        Assert.Empty(_holder.Disks.Disks);
    }

    [Fact]
    public void A_view_from_before_the_deal_gives_no_notice()
    {
        Disk.State = (DealState.Decode(Disk.State) with { OpenedAt = _holder.Chain.Head.Number + 100 }).Encode();
        _holder.Restart();
        _holder.Run(8);
        Assert.Equal(DealNotice.None, _holder.CoreOf(_account).Log.Standing.Notice);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_deal_or_the_operator_takes_them_out_of_the_trash(bool byOperator)
    {
        _holder.RunUntil(() => _holder.Accounts.TrashBytes > 0);
        if (byOperator)
            _holder.Accounts.Execute(TrashOrder.Restore);
        else
            _holder.Chain.Apply(_account, Limit(_account, _holder.Party, 8));
        _holder.Restart();
        _holder.Run(2 * Period);
        Assert.True(IsServed);
        Assert.Equal(0, _holder.Accounts.TrashBytes);
    }

    [Fact]
    public void They_give_way_to_a_paying_account_after_its_own_trash()
    {
        _holder.RunUntil(() => _holder.Accounts.TrashBytes > 0);
        _holder.Accounts.NextBackgroundStep(default)?.RunToEnd();
        _holder.Accounts.NextBackgroundStep(default)?.RunToEnd();
        var paying = _holder.Account(16);
        _holder.Store(paying, 0, _holder.Store(paying, 13));
        _holder.Run(1);
        _holder.Store(paying, 13);
        Assert.True(IsServed);
        _holder.Store(paying, 3);
        Assert.False(IsServed);
    }
}

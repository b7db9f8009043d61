using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Stripes;

/// <summary>How a holder on a market separates and bounds its accounts.</summary>
public sealed class HolderAccountsTests
{
    readonly TestHolder _holder = new();

    [Fact]
    public void An_account_without_a_deal_stores_nothing_and_is_forgotten()
    {
        _holder.Put(_holder.Chain.Party(), HolderFault.Unauthorized);
        Assert.False(_holder.Accounts.Lookups.IsEmpty);
        _holder.Run(8);
        Assert.True(_holder.Accounts.Lookups.IsEmpty);
        Assert.Empty(_holder.Disks.Disks);
    }

    [Fact]
    public void An_account_cannot_read_or_drop_the_pieces_of_another()
    {
        var (owner, other) = (_holder.Account(), _holder.Account());
        var piece = _holder.Store(owner, 1)[0];
        Assert.Equal(HolderFault.Missing, _holder.Get(other, piece));
        Assert.Equal(HolderFault.Unauthorized,
            _holder.Send(other.Key, _holder.Encode(owner, new HolderRequest.Get(piece, 0, 1))));
        _holder.Store(other, 0, piece);
        _holder.Run(1);
        Assert.Equal(HolderFault.None, _holder.Get(owner, piece));
    }

    [Fact]
    public void The_limit_and_the_shared_space_hold_without_the_market()
    {
        var (first, second) = (_holder.Account(10), _holder.Account(10));
        _holder.Restart();
        _holder.Store(first, 10);
        _holder.Put(first, HolderFault.Full);
        _holder.Store(second, 6);
        _holder.Put(second, HolderFault.Full);
    }

    [Fact]
    public void A_small_deal_uses_the_bond_of_the_least_deal_size()
    {
        var (large, small, late) = (_holder.Account(15), _holder.Account(), _holder.Account());
        _holder.Store(large, 15);
        _holder.Put(small, length: 1);
        _holder.Put(late, HolderFault.Full, length: 1);
    }

    [Fact]
    public void Empty_deals_give_way_when_there_are_too_many_accounts()
    {
        var (account, random, key) = (_holder.Account(), new Random(1), new byte[Bytes32.Length]);
        var piece = _holder.Store(account, 1)[0];
        for (var i = 0; i < HolderAccounts.CountMax + 8; i++)
        {
            random.NextBytes(key);
            key[0] = byte.MaxValue;
            Assert.NotNull(_holder.Accounts.Admit(new Bytes32(key)));
        }
        Assert.Equal(HolderAccounts.CountMax, _holder.Disks.Disks.Count);
        Assert.Equal(HolderFault.None, _holder.Get(account, piece));
    }

    [Fact]
    public void A_few_nodes_of_an_account_are_trusted_while_it_stores_pieces()
    {
        var (account, accounts) = (_holder.Account(), _holder.Accounts);
        var deal = accounts.Find(account.Key)!;
        Assert.False(accounts.TryTrust(account.Key, deal));
        var trusted = _holder.Store(account, 8).Append(account.Key).Where(key => accounts.TryTrust(key, deal)).ToList();
        Assert.Equal(HolderAccounts.TrustedPerAccountMax, trusted.Count);
        trusted.ForEach(node => _holder.Send(node, _holder.Encode(account, new HolderRequest.GetHeader(), node)));
        Assert.Empty(accounts.RevokeTrust());
        _holder.Send(account.Key, _holder.Encode(account, new HolderRequest.SetKeys(null, [trusted[0]], default)));
        Assert.Equal(trusted[..1], accounts.RevokeTrust());
        accounts.Remove(account.Key);
        Assert.Equal(trusted[1..], accounts.RevokeTrust());
    }

    [Fact]
    public void A_damaged_list_affects_only_its_account()
    {
        var (damaged, intact) = (_holder.Account(), _holder.Account());
        _holder.Disks.Disks[damaged.Key].Log.Add([255]);
        _holder.Restart();
        _holder.Run(1);
        _holder.Put(damaged, HolderFault.DiskError);
        _holder.Put(intact);
        Assert.Contains($"{damaged.Key}", _holder.Accounts.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public void Changed_credentials_are_refused_and_cause_no_lookup()
    {
        var (random, account) = (new Random(1), _holder.Chain.Party());
        var valid = _holder.Encode(account, new HolderRequest.GetHeader());
        for (var i = 0; i < 1_000; i++)
        {
            var bytes = valid[..(i % 2 == 0 ? valid.Length : random.Next(2, valid.Length))];
            bytes[random.Next(bytes.Length - 1)] ^= (byte)random.Next(1, 256);
            Assert.Equal(HolderFault.Unauthorized, _holder.Send(account.Key, bytes));
        }
        Assert.True(_holder.Accounts.Lookups.IsEmpty);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_disk_has_exactly_the_retained_pieces_across_compactions_and_restarts(int seed)
    {
        var (random, account) = (new Random(seed), _holder.Account(16));
        var disk = _holder.Disks.Disks[account.Key];
        for (var round = 0UL; round < 40; round++)
        {
            var core = _holder.CoreOf(account);
            var kept = core.Log.Retained.Lists.Append(core.Log.Deal.Pieces).Where(_ => random.Next(3) > 0).ToList();
            core.Retain(kept.Select(list => list.Root));
            Bytes32[] dropped = [.. core.Log.Deal.Pieces.Select(piece => piece.Root).Where(_ => random.Next(2) == 0)];
            _holder.Store(account, 1, dropped);
            _holder.Send(account, new HolderRequest.PutHeader(round, new byte[HolderRequest.HeaderBytesMax]));
            core.Maintain(default);
            _holder.Restart();

            var after = _holder.CoreOf(account);
            var pieces = kept.Append(core.Log.Deal.Pieces).SelectMany(list => list).Distinct().ToList();
            Assert.Equal(pieces.Select(piece => piece.Root).Order(), disk.Pieces.Keys);
            Assert.Equal(pieces.Sum(piece => piece.Length), after.UsedBytes + after.RetainedBytes);
            Assert.Equal(core.Log.Retained.Roots, after.Log.Retained.Roots);
            Assert.Equal(core.Log.Standing, after.Log.Standing);
        }
        Assert.InRange(disk.Log.Count, 1, 40);
    }
}

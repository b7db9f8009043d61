using QuilActors.Actors.Stripes;
using QuilActors.Protocols.Ownership;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class HolderAccessTests
{
    static readonly OwnerKey Owner = new([1]), Thief = new([2]);

    readonly DealFixture _h = new();

    AccountKeys First => new([_h.Account]);

    [Fact]
    public async Task A_revoked_node_is_refused_also_after_a_restart()
    {
        var piece = await _h.StoreAsync();
        await _h.ClientOf(_h.NewKey(), First with { Revoked = [_h.Member] }).StatusAsync(_h.Address);
        Assert.Equal(HolderFault.Unauthorized, await _h.AmendAsync([], piece.Root));
        _h.Restart();
        Assert.False(await _h.Client.HasAsync(_h.Address, piece));
    }

    [Fact]
    public async Task Earlier_keys_neither_read_nor_drop_nor_name_another_owner_also_after_compaction()
    {
        var (piece, stolen) = (await _h.StoreAsync(), Rotate(First, Owner));
        Assert.True(await _h.ClientOf(_h.Member, stolen).HasAsync(_h.Address, piece));
        var member = _h.ClientOf(_h.Member, Rotate(stolen, Owner));
        for (var number = 1u; number < 8; number++)
            Assert.Null(await member.PutHeaderAsync(_h.Address, number, new byte[HolderRequest.HeaderBytesMax]));
        _h.Run(1);
        _h.Restart();

        foreach (var keys in (AccountKeys[])[First, stolen, Rotate(Rotate(stolen, Thief), Thief)])
        {
            var thief = _h.ClientOf(_h.NewKey(), keys, epoch: 9);
            Assert.False(await thief.HasAsync(_h.Address, piece));
            Assert.Equal(HolderFault.Unauthorized,
                (await thief.AmendAsync(_h.Address, _h.Deal, [], [piece.Root])).Failure?.Fault);
        }
        var deal = (await member.StatusAsync(_h.Address)).Value!.Deal;
        Assert.Equal((0, false), (deal.KeyEpoch, _h.Core.CanCommit));
        deal = (await member.AmendAsync(_h.Address, deal, [], [])).Value!;
        Assert.Equal((2, true), (deal.KeyEpoch, _h.Core.CanCommit));
    }

    [Fact]
    public async Task A_rotation_undoes_what_a_thief_did_to_keep_the_members_out()
    {
        var thief = _h.ClientOf(_h.NewKey(), First with { Revoked = [_h.Member] }, uint.MaxValue);
        Assert.Null(await thief.PutHeaderAsync(_h.Address, ulong.MaxValue, new byte[1]));

        var member = _h.ClientOf(_h.Member, Rotate(First, Owner));
        Assert.Equal(0u, (await member.StatusAsync(_h.Address)).Value!.Epoch);
        _h.Restart();
        Assert.Null(await member.PutHeaderAsync(_h.Address, 1, new byte[2]));
        await _h.PutAsync(by: member);
    }

    [Fact]
    public async Task Only_the_owner_gets_the_sealed_keys_and_no_member_can_overwrite_them()
    {
        var keys = Rotate(First, Owner);
        Assert.Null(await _h.ClientOf(_h.Member, keys).SetKeysAsync(_h.Address));
        Serve(new HolderRequest.SetKeys(keys.Certificate, [], new byte[1]), keys.Account, keys.Current.Sign);

        var get = new HolderRequest.GetKeys();
        Assert.Equal([0, .. keys.Sealed.ToArray()], Serve(get, Owner.PublicKey, Owner.Sign));
        Assert.Equal([(byte)HolderFault.Unauthorized], Serve(get, Owner.PublicKey, Thief.Sign));
        Assert.Equal([(byte)HolderFault.Unauthorized], Serve(get, Thief.PublicKey, Thief.Sign));
    }

    [Fact]
    public async Task A_holder_that_cannot_store_the_certificate_stays_usable_but_proves_no_epoch()
    {
        var (piece, keys, fails) = (await _h.StoreAsync(), Rotate(Rotate(First, Owner), Owner), true);
        var member = new HolderClient((_, head, _, _) =>
        {
            var reader = new CanonicalReader(head);
            HolderCredential.Read(ref reader);
            return Task.FromResult<HolderResult<HolderBytes>>(new HolderBytes(
                fails && reader.U8() == (byte)HolderRequest.Kind.SetKeys
                    ? HolderResponse.Of(HolderFault.Unauthorized) : _h.Core.Serve(_h.Member, head, _h.Now)));
        }, _h.Member, () => keys, 0, _h.Random.Next);
        Assert.Equal(0, (await member.AmendAsync(_h.Address, _h.Deal, [], [])).Value!.KeyEpoch);
        Assert.True(await _h.ClientOf(_h.NewKey(), epoch: 7).HasAsync(_h.Address, piece));
        Assert.Equal(0u, (await member.StatusAsync(_h.Address)).Value!.Epoch);

        fails = false;
        await member.StatusAsync(_h.Address);
        Assert.Equal((2, keys.Certificate), (member.KeyEpochAt(_h.Options.Key), _h.Core.Log.Certificate));
    }

    byte[] Serve(HolderRequest request, Bytes32 account, Func<Bytes32, byte[]> sign) => _h.Core.Serve(_h.Member,
        request.Encode(new HolderCredential(account, _h.Member, _h.Options.Key, 0, []).SignedBy(sign)), _h.Now)
        .ToArray();

    AccountKeys Rotate(AccountKeys keys, OwnerKey owner)
    {
        var next = new AccountKey(_h.Random.Next(32));
        return new([.. keys.All, next])
        {
            Certificate = KeyCertificate.Issue(
                owner, keys.Account, [_h.Account.Appoint(owner.PublicKey)], (uint)keys.All.Count, next.PublicKey),
            Sealed = _h.Random.Next(100),
        };
    }
}

using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class DealTrustTests
{
    readonly DealFixture _h = new();

    [Fact]
    public async Task Only_a_founder_names_the_account_and_only_once()
    {
        _h.Restart(_h.Options with { Account = null, Founders = [_h.Member] });
        var other = new AccountKey(_h.Random.Next(32));
        await _h.PutAsync(expected: HolderFault.Unauthorized, by: _h.ClientOf(_h.NewKey(), key: other));
        Assert.Equal((0, 0), (_h.Disk.Log.Count, _h.Disk.Pieces.Count));

        await _h.StoreAsync();
        _h.Restart();
        await _h.PutAsync(expected: HolderFault.Unauthorized, by: _h.ClientOf(_h.Member, key: other));
        await _h.PutAsync(by: _h.ClientOf(_h.NewKey(), epoch: 1));
        Assert.Throws<HolderDiskException>(() => _h.Restart(_h.Options with { Account = other.PublicKey }));
    }

    [Fact]
    public async Task A_credential_is_valid_for_one_member_holder_and_epoch()
    {
        await _h.StatusAsync();
        Assert.All((HolderCredential[])[
            HolderCredential.Issue(_h.Account, _h.NewKey(), _h.Options.Key, 0),
            HolderCredential.Issue(_h.Account, _h.Member, _h.NewKey(), 0), _h.Core.Log.Newest! with { Epoch = 1 }],
            wrong => Assert.Equal(HolderFault.Unauthorized, Serve(_h.Encode(new HolderRequest.GetHeader(), wrong))));
    }

    [Fact]
    public async Task After_a_restore_the_old_members_can_only_read()
    {
        var piece = await _h.StoreAsync();
        Assert.Equal(1u, (await _h.ClientOf(_h.NewKey(), epoch: 1).NewestCredentialAsync(_h.Address))?.Epoch);
        _h.Restart();

        Assert.Equal(HolderFault.Superseded, await _h.AmendAsync([], piece.Root));
        await _h.PutAsync(expected: HolderFault.Superseded);
        Assert.Equal(HolderFault.Superseded, (await _h.Client.PutHeaderAsync(_h.Address, 9, new byte[1]))?.Fault);
        Assert.True((await _h.Client.GetPieceAsync(_h.Address, piece)).IsOk);
    }

    [Fact]
    public async Task A_read_only_disk_serves_a_restored_account_without_confirming_its_epoch()
    {
        var (piece, restored) = (await _h.StoreAsync(), _h.ClientOf(_h.NewKey(), epoch: 1));
        _h.Disk.IsBroken = true;
        Assert.True((await restored.GetPieceAsync(_h.Address, piece)).IsOk);
        Assert.Equal(0u, (await restored.StatusAsync(_h.Address)).Value!.Epoch);
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(7u)]
    public async Task A_holder_cannot_invent_a_restore(uint epoch)
    {
        _h.Distort = _ => HolderResponse.Of(HolderFault.Superseded, (_h.Core.Log.Newest! with { Epoch = epoch }).Write);
        await _h.PutAsync(expected: HolderFault.WrongAnswer);
    }

    [Fact]
    public async Task An_amendment_with_any_byte_changed_or_missing_is_refused()
    {
        var changes = new PieceChanges([await _h.PutAsync()], [(await _h.StoreAsync()).Root]);
        var next = _h.Deal.Amend(changes, _h.Core.Log.Newest!, default);
        var request = _h.Encode(new HolderRequest.Amend(changes, next.Manifest!, _h.Account.Sign(next.Digest())));
        for (var at = 0; at < request.Length; at++)
        {
            Assert.NotEqual(HolderFault.None, Serve(Flip(request, at)));
            Assert.NotEqual(HolderFault.None, Serve(request[..at]));
        }
        Assert.Equal(HolderFault.None, Serve(request));
    }

    [Theory]
    [InlineData(-1, 1)]
    [InlineData(0, -1)]
    [InlineData(2_999, 2)]
    [InlineData(1, int.MaxValue)]
    public async Task A_range_outside_the_piece_is_refused_and_is_not_damage(int offset, int length)
    {
        var piece = await _h.StoreAsync();
        Assert.Equal(HolderFault.Malformed, Serve(_h.Encode(new HolderRequest.Get(piece.Root, offset, length))));
        Assert.Empty(_h.Core.Log.Damaged);
    }

    [Fact]
    public async Task No_changed_response_is_accepted_as_a_proof_piece_list_or_signature()
    {
        var piece = await _h.StoreAsync(2_048);
        _h.Restart();
        for (var at = 0; at < 1_100; at++)
        {
            _h.Distort = response => Flip(response, at % response.Length);
            Assert.NotNull(await _h.Client.AuditAsync(_h.Address, piece));
            Assert.False((await _h.Client.GetPieceAsync(_h.Address, piece)).IsOk);
            Assert.False((await _h.Client.StatusAsync(_h.Address)).IsOk);
        }
        _h.Distort = response => Flip(response, 9);
        Assert.Equal(HolderFault.WrongAnswer, await _h.AmendAsync([]));
    }

    [Fact]
    public async Task A_holder_that_kept_only_one_proof_fails_an_audit()
    {
        var piece = await _h.StoreAsync(ErasureCode.PieceBytesMax);
        byte[]? kept = null;
        _h.Distort = response => kept ??= response;
        Assert.Null(await _h.Client.AuditAsync(_h.Address, piece));
        Assert.Equal(HolderFault.WrongAnswer, (await _h.Client.AuditAsync(_h.Address, piece))?.Fault);
    }

    HolderFault Serve(byte[] request) => (HolderFault)_h.Core.Serve(_h.Member, request, _h.Now).Span[0];

    static byte[] Flip(byte[] bytes, int at) => [.. bytes[..at], (byte)(bytes[at] ^ 16), .. bytes[(at + 1)..]];
}

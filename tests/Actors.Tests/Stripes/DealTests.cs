using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class DealTests
{
    readonly DealFixture _h = new();

    [Fact]
    public async Task Only_one_amendment_of_a_revision_succeeds_even_if_they_are_equal()
    {
        var (piece, noted) = (await _h.StoreAsync(), _h.Deal);
        Assert.Null(await _h.AmendAsync([]));
        _h.Deal = noted;
        Assert.Equal(HolderFault.Conflict, await _h.AmendAsync([]));
        Assert.Equal(HolderFault.Conflict, await _h.AmendAsync([], piece.Root));
        _h.Run(1);
        Assert.Single(_h.Disk.Pieces);
    }

    [Fact]
    public async Task A_holder_signs_only_for_pieces_and_lists_that_are_on_its_disk()
    {
        var piece = await _h.PutAsync();
        Assert.Equal(HolderFault.Malformed, (await _h.Client.PutAsync(_h.Address, piece.Root, new byte[40]))?.Fault);
        Assert.Equal(HolderFault.Missing, await _h.AmendAsync([piece with { Length = 40 }]));
        _h.Disk.IsBroken = true;
        Assert.Equal(HolderFault.Missing, await _h.AmendAsync([await _h.PutAsync(expected: HolderFault.DiskError)]));
        Assert.Equal(HolderFault.DiskError, await _h.AmendAsync([piece]));
        _h.Disk.IsBroken = false;
        Assert.Null(await _h.AmendAsync([piece]));
        Assert.True((await _h.Client.GetPieceAsync(_h.Address, piece)).IsOk);
    }

    [Fact]
    public async Task A_full_holder_still_confirms_and_drops()
    {
        _h.Restart(_h.Options with { SizeBytes = 7_000 });
        var piece = await _h.StoreAsync();
        await _h.PutAsync();
        await _h.PutAsync(expected: HolderFault.Full);
        Assert.Equal(1_000, (await _h.StatusAsync()).FreeBytes);
        Assert.Null(await _h.AmendAsync([]));
        Assert.Null(await _h.AmendAsync([], piece.Root));
        await _h.PutAsync();
        _h.Disk.FreeBytes = 10;
        await _h.PutAsync(40, HolderFault.Full);
        Assert.Equal(10, (await _h.StatusAsync()).FreeBytes);
    }

    [Fact]
    public async Task An_upload_that_is_not_listed_within_an_hour_is_dropped()
    {
        var (listed, unlisted) = (await _h.StoreAsync(), await _h.PutAsync());
        _h.Run(3_500);
        Assert.Equal(2, _h.Disk.Pieces.Count);
        _h.Run(400);
        Assert.Equal(listed.Root, Assert.Single(_h.Disk.Pieces.Keys));
        Assert.Equal(HolderFault.Missing, await _h.AmendAsync([unlisted]));
    }

    [Fact]
    public async Task A_piece_that_is_put_again_while_it_is_dropped_is_not_deleted()
    {
        var piece = await _h.StoreAsync();
        var put = _h.Encode(new HolderRequest.Put(piece.Root, _h.Disk.Pieces[piece.Root]));
        var written = Assert.IsType<HolderStep.DiskWork>(_h.Core.Begin(_h.Member, put, _h.Now)).Run();
        Assert.Null(await _h.AmendAsync([], piece.Root));
        _h.Run(1);
        written.RunToEnd();
        Assert.Null(await _h.AmendAsync([piece]));
        _h.Run(4_000);
        Assert.Single(_h.Disk.Pieces);
    }

    [Fact]
    public async Task The_scrub_reports_damage_until_it_is_healed_or_dropped()
    {
        _h.Restart(_h.Options with { ScrubInterval = TimeSpan.FromMinutes(5) });
        var (changed, deleted, _) = (await _h.StoreAsync(), await _h.StoreAsync(), await _h.StoreAsync());
        var original = _h.Disk.Pieces[changed.Root].ToArray();
        _h.Disk.Pieces[changed.Root][^1] ^= 1;
        _h.Disk.Pieces.Remove(deleted.Root);
        _h.Run(600);
        _h.Restart();
        Assert.Equal(new[] { changed.Root, deleted.Root }.Order(), (await _h.StatusAsync()).Damaged);
        Assert.Equal(HolderFault.Missing, (await _h.Client.AuditAsync(_h.Address, changed))?.Fault);
        Assert.Equal(HolderFault.Missing, await _h.AmendAsync([changed]));

        Assert.Null(await _h.Client.PutAsync(_h.Address, changed.Root, original));
        Assert.Null(await _h.AmendAsync([], deleted.Root));
        Assert.Empty(_h.Core.Log.Damaged);
        Assert.Null(await _h.Client.AuditAsync(_h.Address, changed));
    }

    [Fact]
    public async Task A_long_list_is_paged_and_then_followed_by_its_changes()
    {
        var pieces = new List<PieceEntry>();
        while (pieces.Count <= HolderResponse.PagePiecesMax)
            pieces.Add(await _h.PutAsync(32));
        foreach (var batch in pieces.Chunk(PieceChanges.CountMax))
            Assert.Null(await _h.AmendAsync(batch));
        _h.Restart();
        var known = (await _h.StatusAsync(Deal.None)).Deal;
        Assert.Equal(pieces.Count, known.Pieces.Count);

        Assert.Null(await _h.AmendAsync([await _h.PutAsync()], pieces[0].Root));
        Assert.InRange(_h.Disk.Log[^1].Length, 1, 500);
        _h.Requests = 0;
        Assert.Equal(_h.Deal.Pieces.Root, (await _h.StatusAsync(known)).Deal.Pieces.Root);
        Assert.Equal(1, _h.Requests);
    }

    [Fact]
    public async Task A_snapshot_keeps_the_deal_the_damage_the_epoch_and_the_newest_headers()
    {
        var (piece, restored) = (await _h.StoreAsync(), _h.ClientOf(_h.NewKey(), epoch: 1));
        _h.Disk.Pieces.Clear();
        await _h.Client.GetPieceAsync(_h.Address, piece);
        Assert.Null(await _h.Client.PutHeaderAsync(_h.Address, 99, new byte[1]));
        for (var number = 1ul; number <= 8; number++)
            Assert.Null(await restored.PutHeaderAsync(_h.Address, number, new byte[60_000 + number]));
        _h.Run(1);
        Assert.InRange(_h.Disk.Log.Sum(record => record.Length), 180_000, 182_000);

        _h.Restart();
        var report = await _h.StatusAsync(Deal.None);
        Assert.Equal((_h.Deal.Manifest, 1u, piece.Root), (report.Deal.Manifest, report.Epoch, report.Damaged.Single()));
        Assert.Equal(HolderFault.Conflict, (await restored.PutHeaderAsync(_h.Address, 7, new byte[1]))?.Fault);
        Assert.Equal(60_006, (await restored.GetHeaderAsync(_h.Address, age: 2)).Value!.Bytes.Length);
        Assert.Equal(60_008, (await restored.GetHeaderAsync(_h.Address)).Value!.Bytes.Length);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_wiped_or_rolled_back_holder_is_noticed_and_continues_with_what_it_has(int kept)
    {
        if (kept > 0)
            await _h.StoreAsync();
        var copy = _h.Disk.Copy();
        await _h.StoreAsync();
        _h.Restart(disk: copy);

        Assert.Equal(HolderFault.Conflict, await _h.AmendAsync([]));
        var report = await _h.StatusAsync();
        Assert.Equal(kept, report.Deal.Pieces.Count);
        _h.Deal = report.Deal;
        await _h.StoreAsync();
    }
}

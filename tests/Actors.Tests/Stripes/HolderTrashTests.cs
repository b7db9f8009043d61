using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Tests.Stripes;

/// <summary>What a holder does with pieces that its list lacks.</summary>
public sealed class HolderTrashTests
{
    const int TrashSeconds = 1_600, Hours = 3 * 3_600;

    readonly DealFixture _h = new();

    public HolderTrashTests() => _h.Restart(_h.Options with { TrashTime = TimeSpan.FromSeconds(TrashSeconds) });

    [Fact]
    public async Task Pieces_of_a_lost_list_are_kept_until_they_are_listed_or_dropped()
    {
        var (needed, resent, damaged) = (await _h.StoreAsync(), await _h.StoreAsync(), await _h.StoreAsync());
        await RollBackLogAsync(0);
        await _h.StoreAsync();
        Assert.Null(await _h.Client.PutAsync(_h.Address, resent.Root, _h.Disk.Pieces[resent.Root]));
        _h.Disk.Pieces[damaged.Root][0] ^= 1;
        _h.Run(Hours);
        Assert.Equal(new[] { needed, resent, damaged }.OrderBy(piece => piece.Root), (await ReportAsync()).Pieces);

        Assert.Equal(HolderFault.Missing, await _h.AmendAsync([needed]));
        Assert.Equal(HolderFault.Missing, (await _h.Client.ReclaimAsync(_h.Address, damaged))?.Fault);
        Assert.Null(await _h.Client.ReclaimAsync(_h.Address, needed));
        Assert.Null(await _h.AmendAsync([needed], damaged.Root));
        _h.Run(1);
        Assert.Equal(resent, Assert.Single((await ReportAsync()).Pieces));
        Assert.Equal(damaged.Root, Assert.Single(_h.Disk.Trash.Keys).Root);
    }

    [Fact]
    public async Task A_dropped_piece_is_served_for_the_trash_time_across_restarts()
    {
        var piece = await _h.StoreAsync();
        Assert.Null(await _h.AmendAsync([], piece.Root));
        for (var part = 0; part < 4; part++)
        {
            _h.Restart();
            _h.Run(TrashSeconds / 4);
        }
        Assert.True((await _h.Client.GetPieceAsync(_h.Address, piece)).IsOk);
        Assert.Equal(piece.Length, (await ReportAsync()).TrashBytes);
        _h.Run(TrashSeconds / 2);
        Assert.Equal((0, 0), (_h.Disk.Pieces.Count, _h.Disk.Trash.Count));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_drained_holder_releases_its_retained_pieces_once_no_member_calls(bool restarts)
    {
        var piece = await DropRetainedAsync();
        for (var poll = 0; poll < 10; poll++)
        {
            _h.Run(60);
            await _h.StatusAsync();
        }
        Assert.Equal((piece.Length, 0), (_h.Core.RetainedBytes, _h.Disk.Trash.Count));

        if (restarts)
            _h.Restart();
        _h.Run(125);

        Assert.Empty(_h.Disk.Pieces);
        Assert.Equal(piece.Root, Assert.Single(_h.Disk.Trash.Keys).Root);
    }

    [Fact]
    public async Task A_holder_in_use_keeps_its_retained_pieces_while_the_members_are_down()
    {
        await _h.StoreAsync();
        var piece = await DropRetainedAsync();
        _h.Run(Hours);
        Assert.Contains(piece.Root, _h.Disk.Pieces.Keys);
    }

    [Fact]
    public async Task An_old_log_does_not_repeat_the_drop_of_a_piece_that_was_reclaimed()
    {
        var (piece, records) = (await DropAsync(), _h.Disk.Log.Count);
        Assert.Null(await _h.Client.ReclaimAsync(_h.Address, piece));
        Assert.Null(await _h.AmendAsync([piece]));
        await RollBackLogAsync(records);
        _h.Run(Hours);
        Assert.Equal(piece.Root, Assert.Single(_h.Disk.Pieces.Keys));
    }

    [Fact]
    public async Task An_old_list_gets_its_pieces_back_from_the_trash()
    {
        var (piece, records) = (await _h.StoreAsync(), _h.Disk.Log.Count);
        await DropAsync(piece);
        await RollBackLogAsync(records);
        Assert.Null(await _h.Client.AuditAsync(_h.Address, piece));
    }

    [Fact]
    public async Task Restored_pieces_stay_until_they_are_pruned()
    {
        var piece = await DropAsync();
        _h.Core.Restore(_h.Core.Trash.Roots);
        _h.Restart();
        _h.Run(Hours);
        Assert.Equal(piece, Assert.Single(_h.Core.Unlisted));
        _h.Core.Prune();
        _h.Run(1);
        Assert.Equal((0, 1), (_h.Disk.Pieces.Count, _h.Disk.Trash.Count));
    }

    [Fact]
    public async Task A_new_piece_takes_the_space_of_the_oldest_trash()
    {
        _h.Restart(_h.Options with { SizeBytes = 7_000 });
        await DropAsync();
        _h.Run(TrashSeconds / 2);
        var newer = await DropAsync();
        Assert.Equal(7_000, (await _h.StatusAsync()).FreeBytes);
        await _h.PutAsync(8_000, HolderFault.Full);
        await _h.StoreAsync();
        Assert.Equal(newer.Root, Assert.Single(_h.Disk.Trash.Keys).Root);
    }

    async Task<PieceEntry> DropRetainedAsync()
    {
        var piece = await _h.StoreAsync();
        _h.Core.Retain([_h.Core.Log.Deal.Pieces.Root]);
        Assert.Null(await _h.AmendAsync([], piece.Root));
        return piece;
    }

    async Task<PieceEntry> DropAsync(PieceEntry? stored = null)
    {
        var piece = stored ?? await _h.StoreAsync();
        Assert.Null(await _h.AmendAsync([], piece.Root));
        _h.Run(1);
        return piece;
    }

    async Task RollBackLogAsync(int records)
    {
        _h.Disk.ReplaceLog(_h.Disk.Log[..records]);
        _h.Restart();
        _h.Deal = (await _h.StatusAsync()).Deal;
    }

    async Task<UnlistedReport> ReportAsync() => (await _h.Client.UnlistedAsync(_h.Address)).Value!;
}

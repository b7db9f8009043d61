using QuilActors.Protocols.Files;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Pieces;
using QuilActors.Storage.Tests.Journal;

namespace QuilActors.Storage.Tests.Pieces;

public sealed class PieceFolderTests : IDisposable
{
    readonly TemporaryFolder _data = new();

    string LogFile => Path.Combine(_data.Path, PieceFolder.Name, PieceFolder.LogName);

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_folder_that_holds_nothing_is_not_created()
    {
        Assert.Empty(Reopen(folder => Assert.True(folder.FreeBytes > 0)));
        Assert.Empty(Directory.GetFileSystemEntries(_data.Path));
    }

    [Fact]
    public void Pieces_are_replaced_read_by_range_listed_and_deleted() => Reopen(folder =>
    {
        byte[] piece = [1, 2, 3, 4], range = new byte[2];
        var root = StripeCodec.RootOf(piece);
        folder.Write(root, new byte[4]);
        folder.Write(root, piece);
        Assert.True(folder.TryRead(root, 1, range));
        Assert.Equal(piece[1..3], range);
        Assert.False(folder.TryRead(root, 3, range));
        Assert.Equal(new PieceEntry(root, 4), Assert.Single(folder.List(root.ToArray()[0])));
        folder.Delete(root);
        Assert.False(folder.TryRead(root, 0, range));
    });

    [Fact]
    public void An_append_interrupted_at_any_byte_is_overwritten()
    {
        Reopen(folder => folder.AppendLog([1]));
        var intact = (int)new FileInfo(LogFile).Length;
        Reopen(folder => folder.AppendLog([2, 2, 2, 2]));
        var whole = File.ReadAllBytes(LogFile);
        for (var length = intact; length < whole.Length; length++)
        {
            File.WriteAllBytes(LogFile, [.. whole[..length], .. new byte[length % 2 * 100]]);
            Assert.Equal("01", Reopen(folder => folder.AppendLog([3])));
            Assert.Equal("01 03", Reopen());
        }
    }

    [Fact]
    [Trait("wrong-bit", "Deal log")]
    public void Damage_before_the_last_record_is_an_error()
    {
        Reopen(folder =>
        {
            folder.AppendLog([9, 9]);
            folder.ReplaceLog([[1]]);
            folder.AppendLog([2]);
        });
        Assert.Equal("01 02", Reopen());
        var whole = File.ReadAllBytes(LogFile);
        for (var at = 0; at < whole.Length / 2; at++)
        {
            File.WriteAllBytes(LogFile, [.. whole[..at], (byte)(whole[at] ^ 64), .. whole[(at + 1)..]]);
            Assert.Throws<HolderDiskException>(() => Reopen());
        }
    }

    [Fact]
    public void Nothing_is_acknowledged_into_a_log_that_was_deleted() => Reopen(folder =>
    {
        folder.AppendLog([1]);
        File.Delete(LogFile);
        Assert.Throws<HolderDiskException>(() => folder.AppendLog([2]));
    });

    [Fact]
    public void The_trash_and_the_state_survive_a_restart()
    {
        byte[] piece = [1, 2, 3, 4];
        var root = StripeCodec.RootOf(piece);
        Reopen(folder =>
        {
            folder.Write(root, piece);
            folder.State = [7];
            Assert.Equal(4, folder.MoveToTrash(root, 600));
            Assert.Null(folder.MoveToTrash(root, 600));
        });
        Reopen(folder =>
        {
            Assert.Equal([7], folder.State);
            Assert.Equal((new PieceEntry(root, 4), 600), Assert.Single(folder.ListTrash()));
            Assert.False(folder.HasPieces || folder.Contains(root));
            Assert.True(folder.TryRead(root, 0, new byte[4], 600));
            folder.MoveFromTrash(root, 600);
            Assert.True(folder.HasPieces && folder.Contains(root));
            folder.MoveToTrash(root, 1_200);
            folder.Delete(root, 1_200);
            Assert.Empty(Directory.GetFileSystemEntries(Path.Combine(_data.Path, PieceFolder.Name, "trash")));
        });
    }

    string Reopen(Action<PieceFolder>? use = null)
    {
        using var folder = new PieceFolder(_data.Path, DiskUse.NewData, _ => { });
        var records = new List<byte[]>();
        folder.ReadLog(records.Add);
        use?.Invoke(folder);
        return string.Join(' ', records.Select(record => Convert.ToHexString(record)));
    }
}

using System.Text;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Tests.Journal;

/// <summary>One bit flips in the files of a journal.</summary>
public sealed class JournalBitTests : IDisposable
{
    const int Count = 6;

    readonly TemporaryFolder _folder = new();

    /// <summary>The files as a crash has left them.</summary>
    string Crashed => _folder.File + ".crashed";

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("wrong-bit", "Journal")]
    public async Task Only_an_encrypted_row_reveals_a_wrong_bit(bool isEncrypted)
    {
        var cipher = new RowCipher(new(new byte[32]), isEncrypted);
        var (manifest, payload) = cipher.Encrypt("M", ContentOf(1));
        await using (var store = SqliteStore.Open(_folder.File))
            await store.Journal.Write([Rows.Write("a", Rows.Row(1, payload) with { Manifest = manifest })]);
        Flip(_folder.File, payload);

        await using var again = SqliteStore.Open(_folder.File);
        again.Database.Cipher = cipher;
        var row = Assert.Single(await Rows.All(again.Journal, "a"));

        // A row that keeps this manifest cannot be decoded.
        Assert.Equal(isEncrypted, RowCipher.IsEncrypted(row.Manifest));
        Assert.NotEqual(ContentOf(1), row.Message);
    }

    [Theory]
    [InlineData(2, false, null)]
    [InlineData(2, true, 1)]
    [InlineData(Count, false, Count - 1)]
    [Trait("wrong-bit", "Journal's write-ahead log")]
    public async Task A_wrong_frame_is_refused_unless_it_is_among_the_last_or_peers_have_the_commits(
        int damagedRow, bool hasPeers, int? rowsLeft)
    {
        await CrashAsync();
        Flip(Crashed + "-wal", ContentOf(damagedRow));

        Assert.Equal(rowsLeft, await CountRowsAsync(hasPeers));
    }

    [Fact]
    public async Task A_wrong_header_of_the_log_is_damage()
    {
        await CrashAsync();
        Flip(Crashed + "-wal", (await File.ReadAllBytesAsync(Crashed + "-wal"))[16..24]);

        Assert.Null(await CountRowsAsync(hasPeers: false));
    }

    static byte[] ContentOf(int row) => Encoding.ASCII.GetBytes($"the content of row {row}");

    static void Flip(string path, byte[] within)
    {
        var content = File.ReadAllBytes(path);
        content[content.AsSpan().IndexOf(within)] ^= 1;
        File.WriteAllBytes(path, content);
    }

    async Task CrashAsync()
    {
        await using var store = SqliteStore.Open(_folder.File);
        for (var row = 1; row <= Count; row++)
            await store.Journal.Write([Rows.Write("a", Rows.Row(row, ContentOf(row)))]);
        foreach (var suffix in (string[])["", "-wal"])
            File.Copy(_folder.File + suffix, Crashed + suffix);
    }

    /// <returns>Null if the journal is refused.</returns>
    async Task<int?> CountRowsAsync(bool hasPeers)
    {
        try
        {
            await using var store = SqliteStore.Open(Crashed, 0, hasPeers ? CrashCheck.QuickBytesMax : long.MaxValue);
            return (await Rows.All(store.Journal, "a")).Count;
        }
        catch (JournalCorruptException)
        {
            return null;
        }
    }
}

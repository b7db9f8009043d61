using Microsoft.Data.Sqlite;
using QuilActors.Storage.Backup;
using QuilActors.Storage.Journal;

namespace QuilActors.Cli.Tests.Up;

[Collection(nameof(RunningNetwork))]
public sealed class WritePathTests(RunningNetwork network)
{
    [Fact]
    public async Task A_new_network_logs_small_blocks_and_puts_full_ones_into_segments()
    {
        var (file, data) = (Path.Combine(network.Home, "write-path"), Path.Combine(network.Home, "n1", "data"));
        await network.MustAsync("fs", "mb", "write-path");
        foreach (var bytes in (int[])[100, 1 << 20])
        {
            await File.WriteAllBytesAsync(file, new byte[bytes]);
            await network.MustAsync("fs", "cp", file, $"fs://write-path/{bytes}");
        }

        await using var journal = JournalImage.Connect(Path.Combine(data, "journal.db"), SqliteOpenMode.ReadOnly);
        Assert.NotNull(await journal.Scalar("SELECT 1 FROM sqlite_schema WHERE name = 'blob_log'"));
        Assert.Equal(OperatingSystem.IsLinux(), Directory.Exists(Path.Combine(data, "blobs", "segments")));
    }
}

using System.Threading.Channels;
using QuilActors.Host.Setup;
using QuilActors.Host.Tests.Apps;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Host.Tests;

public sealed class DeferredJournalCheckTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;
    readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    readonly ManualTimers _time = new();

    string Journal => Path.Combine(_folder, "journal.db");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_log_announces_the_check_and_reports_that_it_has_passed()
    {
        await using var store = await OpenAfterCrash(isDamaged: false);
        await using var check = Start(store);
        Assert.Contains("not closed cleanly", await _log.Reader.ReadAsync(), StringComparison.Ordinal);
        _time.Advance(DeferredJournalCheck.Delay);
        Assert.Contains("has passed", await _log.Reader.ReadAsync(), StringComparison.Ordinal);
        Assert.False(check.Failed.IsCompleted);
    }

    [Fact]
    public async Task Damage_ends_the_node()
    {
        await using var store = await OpenAfterCrash(isDamaged: true);
        await using var check = Start(store);
        _time.Advance(DeferredJournalCheck.Delay);
        Assert.Contains("the journal is damaged", await check.Failed, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_does_not_wait_for_the_check()
    {
        await using var store = await OpenAfterCrash(isDamaged: false);
        await Start(store).DisposeAsync();
        Assert.False(_time.HasTimerIn(DeferredJournalCheck.Delay));
        Assert.True(store.Database.IsCheckDeferred);
    }

    [Fact]
    public async Task Only_a_member_with_peers_defers_the_check_and_runs_it_when_they_are_removed()
    {
        var key = Path.Combine(_folder, "node.key");
        Assert.Equal(long.MaxValue, DeferredJournalCheck.CheckedBytesMax(key));
        await using var store = await OpenAfterCrash(isDamaged: true);
        await using var check = Start(store);
        var marker = new StateMarkerFile(key, null) { OnAlone = check.RunNow };
        await marker.WriteAsync(new(default, HasPeers: true));
        Assert.Equal(CrashCheck.QuickBytesMax, DeferredJournalCheck.CheckedBytesMax(key));
        await marker.WriteAsync(new(default, HasPeers: false));
        Assert.Equal(long.MaxValue, DeferredJournalCheck.CheckedBytesMax(key));
        Assert.Contains("the journal is damaged", await check.Failed, StringComparison.Ordinal);
    }

    DeferredJournalCheck Start(SqliteStore store) => new(store.Database, _time, line => _log.Writer.TryWrite(line));

    async Task<SqliteStore> OpenAfterCrash(bool isDamaged)
    {
        await using (var store = SqliteStore.Open(Journal))
            await store.Journal.Write([new("a", [new JournalRow(1, 0, new byte[1 << 18], 1, "m", "w")], null, 0)]);
        var bytes = await File.ReadAllBytesAsync(Journal);
        if (isDamaged)
            bytes.AsSpan(bytes.Length / 2, 4096).Fill(0xA5);
        await File.WriteAllBytesAsync(Journal, bytes);
        await File.WriteAllBytesAsync(Journal + "-wal", []);
        return SqliteStore.Open(Journal, pagesMax: 0, checkedBytesMax: 0);
    }
}

using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Tests.Journal;

public sealed class CrashCheckTests : IDisposable
{
    readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_journal_that_was_closed_needs_no_check()
    {
        await Fill();
        await using var store = OpenAsLarge();
        Assert.False(store.Database.IsCheckDeferred);
    }

    [Fact]
    public async Task A_small_journal_is_checked_before_it_is_used()
    {
        await Crash(isDamaged: true);
        Assert.Throws<JournalCorruptException>(() => SqliteStore.Open(_folder.File, 0, CrashCheck.QuickBytesMax));
    }

    [Fact]
    public async Task A_deferred_check_stays_due_through_clean_stops_until_it_has_passed()
    {
        await Crash(isDamaged: false);
        await OpenAsLarge().DisposeAsync();
        await using (var store = OpenAsLarge())
        {
            Assert.True(store.Database.IsCheckDeferred);
            await store.Database.RunDeferredCheck(CancellationToken.None);
            await store.Journal.Write([Rows.Write("b", Rows.Row(1))]);
            Assert.Single(await Rows.All(store.Journal, "b"));
        }
        await using var again = OpenAsLarge();
        Assert.False(again.Database.IsCheckDeferred);
    }

    [Fact]
    public async Task A_journal_that_has_failed_the_deferred_check_is_refused_from_then_on()
    {
        await Crash(isDamaged: true);
        await using (var store = OpenAsLarge())
        {
            await Assert.ThrowsAsync<JournalCorruptException>(
                () => store.Database.RunDeferredCheck(CancellationToken.None));
        }
        Assert.Throws<JournalCorruptException>(OpenAsLarge);
        Assert.Throws<JournalCorruptException>(OpenAsLarge);
    }

    [Fact]
    public async Task Recording_a_failure_frees_space_instead_of_needing_it()
    {
        await Crash(isDamaged: true);
        await using var store = OpenAsLarge();
        Assert.NotEmpty(await File.ReadAllBytesAsync(_folder.File + CrashCheck.MarkerSuffix));
        await Assert.ThrowsAsync<JournalCorruptException>(
            () => store.Database.RunDeferredCheck(CancellationToken.None));
        Assert.Empty(await File.ReadAllBytesAsync(_folder.File + CrashCheck.MarkerSuffix));
    }

    [Fact]
    public async Task A_program_that_does_not_defer_runs_the_check_that_a_node_left()
    {
        await Crash(isDamaged: true);
        await OpenAsLarge().DisposeAsync();
        Assert.Throws<JournalCorruptException>(() => SqliteStore.Open(_folder.File));
    }

    [Fact]
    public async Task A_cancelled_check_has_neither_passed_nor_failed()
    {
        await Crash(isDamaged: false);
        await using (var store = OpenAsLarge())
        {
            await Assert.ThrowsAsync<OperationCanceledException>(
                () => store.Database.RunDeferredCheck(new CancellationToken(canceled: true)));
            Assert.Equal(Events, (await Rows.All(store.Journal, "a")).Count);
        }
        await using var again = OpenAsLarge();
        Assert.True(again.Database.IsCheckDeferred);
    }

    [Fact]
    public async Task A_check_that_cannot_be_recorded_is_not_deferred()
    {
        await Crash(isDamaged: true);
        Directory.CreateDirectory(_folder.File + CrashCheck.MarkerSuffix);
        Assert.Throws<JournalCorruptException>(OpenAsLarge);
    }

    [Fact]
    public async Task A_new_journal_does_not_inherit_the_failure_of_the_one_that_it_replaces()
    {
        await Crash(isDamaged: true);
        Assert.Throws<JournalCorruptException>(() => SqliteStore.Open(_folder.File));
        File.Delete(_folder.File);
        await OpenAsLarge().DisposeAsync();
        Assert.False(File.Exists(_folder.File + CrashCheck.MarkerSuffix));
    }

    [Theory]
    [InlineData("Tree 2 page 7: unable to get the page. error code=8458", false)]
    [InlineData("Tree 2 page 7 cell 0: failed to get page 9", false)]
    [InlineData("Tree 2 page 7: unable to get the page. error code=11", true)]
    [InlineData("Tree 2 page 7: btreeInitPage() returns error code 11", true)]
    public void A_page_that_the_disk_does_not_return_is_not_damage(string finding, bool isDamage)
        => Assert.Equal(isDamage, CrashCheck.FaultOf(_folder.File, finding) is JournalCorruptException);

    const int Events = 400;

    SqliteStore OpenAsLarge() => SqliteStore.Open(_folder.File, pagesMax: 0, checkedBytesMax: 0);

    async Task Fill()
    {
        await using var store = SqliteStore.Open(_folder.File);
        await store.Journal.Write(
            [Rows.Write("a", [.. Enumerable.Range(1, Events).Select(static n => Rows.Row(n, new byte[300]))])]);
    }

    async Task Crash(bool isDamaged)
    {
        await Fill();
        var bytes = await File.ReadAllBytesAsync(_folder.File);
        if (isDamaged)
            bytes.AsSpan(bytes.Length / 2, 4096).Fill(0xA5);
        await File.WriteAllBytesAsync(_folder.File, bytes);
        await File.WriteAllBytesAsync(_folder.File + "-wal", []);
    }
}

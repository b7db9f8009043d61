using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Admin.Journal;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Tests.Admin;

public sealed class JournalImportTests : IAsyncDisposable
{
    readonly MemoryJournal _journal = new();
    readonly MemorySnapshots _snapshots = new();
    readonly ActorSystem _system;
    readonly JournalAdmin _desk;

    public JournalImportTests()
    {
        _system = NodeSystem.Create("import", new EventStoresSetup(_journal, _snapshots));
        _desk = JournalAdmin.Of(_system)!;
    }

    public async ValueTask DisposeAsync() => await _system.Terminate();

    static IEnumerable<JournalRecord> Events(string id, int from, int to, string writer = "a")
        => Enumerable.Range(from, to - from + 1).Select(number => new JournalRecord
        {
            Id = id,
            Number = number,
            Writer = writer,
            Payload = [(byte)number],
        });

    Task<ImportedView> Import(params IEnumerable<JournalRecord>[] records)
        => _desk.ImportAsync(records.SelectMany(part => part).ToAsyncEnumerable());

    async Task<string> Refusal(params IEnumerable<JournalRecord>[] records)
        => (await Assert.ThrowsAsync<ImportRefusedException>(() => Import(records))).Message;

    [Fact]
    public async Task A_longer_copy_of_the_same_history_goes_on_with_it()
    {
        await Import(Events("chain", 1, 3));
        Assert.Equal(new ImportedView(2, 0, 3), await Import(Events("chain", 1, 5)));
        Assert.Equal(new ImportedView(1, 0, 1), await Import(Events("chain", 5, 6)));
        Assert.Equal(new ImportedView(0, 0, 2), await Import(Events("chain", 1, 2)));
        Assert.Equal(6, await _journal.Highest("chain"));
    }

    [Fact]
    public async Task Events_of_another_writer_are_refused_before_anything_is_stored()
    {
        await Import(Events("chain", 1, 3));
        Assert.StartsWith("event 1 of chain differs from the stored one",
            await Refusal(Events("branch", 1, 2), Events("chain", 1, 5, "b")), StringComparison.Ordinal);
        Assert.Equal((0, 3), (await _journal.Highest("branch"), await _journal.Highest("chain")));
    }

    [Fact]
    public async Task Other_contents_are_refused()
    {
        await Import(Events("chain", 1, 3));
        Assert.StartsWith("event 3 of chain ", await Refusal(Events("chain", 1, 2),
            Events("chain", 3, 3).Select(record => record with { Payload = [9] })), StringComparison.Ordinal);
        Assert.StartsWith("event 2 of chain ",
            await Refusal(Events("chain", 1, 1), Events("chain", 3, 4)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_events_without_one_that_is_here_are_refused()
    {
        await Import(Events("chain", 1, 3));
        const string Why = "chain already has events up to";
        Assert.StartsWith(Why, await Refusal(Events("chain", 4, 5)), StringComparison.Ordinal);
        await _journal.DeleteTo("chain", 3);
        Assert.StartsWith(Why, await Refusal(Events("chain", 1, 5)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Snapshots_that_are_here_are_left_alone_and_others_of_their_number_refused()
    {
        static JournalRecord[] Snapshot(byte state)
            => [new JournalRecord { Id = "chain", Number = 2, IsSnapshot = true, Payload = [state] }];
        await _snapshots.Save(new SnapshotRow("chain", 2, 7, [1], 0, ""));
        Assert.Equal(new ImportedView(3, 0, 1), await Import(Events("chain", 1, 3), Snapshot(1)));
        Assert.StartsWith("snapshot 2 of chain differs from the stored one",
            await Refusal(Events("chain", 1, 5), Snapshot(2)), StringComparison.Ordinal);
        var kept = await _snapshots.Load("chain", SnapshotSelectionCriteria.Latest);
        Assert.Equal("7: 1", $"{kept!.Created}: {kept.Snapshot[0]}");
        Assert.Equal(3, await _journal.Highest("chain"));
    }

    [Fact]
    public async Task An_emptied_stream_keeps_its_highest_number()
    {
        await Import(Events("chain", 1, 3));
        await _journal.DeleteTo("chain", 3);
        await _snapshots.Save(new SnapshotRow("chain", 3, 7, [1], 0, ""));
        var exported = new List<JournalRecord>();
        await foreach (var record in new JournalExport(_system, _desk).RunAsync(null))
            exported.Add(record);

        await using var other = new JournalImportTests();
        foreach (var (events, snapshots, known) in ((long, long, long)[])[(1, 1, 0), (0, 0, 2)])
        {
            Assert.Equal(new ImportedView(events, snapshots, known), await other.Import(exported));
            Assert.Equal(3, await other._journal.Highest("chain"));
            Assert.Empty(await other._journal.Replay("chain", 1, 9, 9).ToListAsync());
        }
        await other.Import(Events("branch", 1, 2));
        Assert.StartsWith("branch already has events up to",
            await other.Refusal(exported.Select(record => record with { Id = "branch" })), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Two_exports_at_once_are_refused()
    {
        Assert.StartsWith("chain is in the import twice",
            await Refusal(Events("chain", 1, 2), Events("branch", 1, 1), Events("chain", 3, 4)),
            StringComparison.Ordinal);
        Assert.StartsWith("event 1 of chain comes after event 2",
            await Refusal(Events("chain", 1, 2), Events("chain", 1, 4, "b")), StringComparison.Ordinal);
        Assert.Equal(0, await _journal.Highest("chain"));
    }
}

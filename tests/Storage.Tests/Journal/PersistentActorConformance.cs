using Akka.Actor;
using Akka.Persistence;
using QuilActors.Shared.JournalTck;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Storage.Tests.Journal;

/// <summary>What persistent actors get from each kind of database.</summary>
public abstract class PersistentActorConformance : IAsyncLifetime
{
    JournalDatabase _store = null!;
    ActorSystem _system = null!;

    public async Task InitializeAsync()
    {
        _store = await Open();
        _system = Counter.System(_store);
    }

    public async Task DisposeAsync()
    {
        await _system.Terminate();
        await Close();
    }

    [StoreFact]
    public async Task An_actor_goes_on_where_its_events_end()
    {
        Assert.Equal(6L, await Ask(Start(), new long[] { 1, 2, 3 }));
        await Restart();
        var again = Start();
        Assert.Equal(6L, await Ask(again, "sum"));
        Assert.Equal(10L, await Ask(again, new long[] { 4 }));
        Assert.Equal(new long[] { 1, 2, 3, 4 }, await Rows.Numbers(_store.Journal, "sum"));
        Assert.Equal((0, 0L), (_store.WaitingEvents, _store.WaitingBytes));
        Assert.Null(_store.Fault);
    }

    [StoreFact]
    public async Task Many_actors_write_at_once_and_each_keeps_its_order()
    {
        const int Actors = 100;
        var actors = Enumerable.Range(0, Actors).Select(i => Start($"id{i}")).ToArray();
        var answers = await Task.WhenAll(actors.SelectMany(actor => Enumerable.Range(1, 5)
            .Select(n => Ask(actor, new[] { 10L * n, (10L * n) + 1 }))));
        Assert.Equal(Actors * 5, answers.Length);
        for (var i = 0; i < Actors; i++)
        {
            var rows = await Rows.All(_store.Journal, $"id{i}");
            Assert.Equal([1, 2, 3, 4, 5, 6, 7, 8, 9, 10], rows.Select(static r => r.SequenceNumber));
            Assert.Equal([10, 11, 20, 21, 30, 31, 40, 41, 50, 51], rows.Select(static r => (int)r.Message[^1]));
        }
    }

    [StoreFact]
    public async Task Events_behind_a_snapshot_can_go_and_without_it_the_recovery_fails_by_name()
    {
        var actor = Start();
        await Ask(actor, new long[] { 1, 2, 3 });
        Assert.Equal(3L, await Ask(actor, "save"));
        await Ask(actor, new long[] { 4 });
        Assert.Equal(3L, await Ask(actor, 3L));
        await Restart();
        Assert.Equal(10L, await Ask(Start(), "sum"));
        await Restart();
        await _store.Snapshots.Delete("sum", SnapshotSelectionCriteria.Latest);
        var failure = await Counter.Start(_system, "sum").Failure.WaitAsync(Counter.Patience);
        Assert.Contains("events 1 to 3 of sum are deleted", failure, StringComparison.Ordinal);
    }

    [StoreFact]
    public async Task A_snapshot_that_cannot_be_read_is_passed_over_for_the_one_before()
    {
        var actor = Start();
        await Ask(actor, new long[] { 1 });
        await Ask(actor, "save");
        await Ask(actor, new long[] { 2 });
        await Ask(actor, "save");
        await Ask(actor, new long[] { 3 });
        await Restart();
        await _store.Snapshots.Save(new SnapshotRow("sum", 2, 1, [7], 1001, "lost"));
        await _store.Journal.DeleteTo("sum", 1);
        Assert.Equal(6L, await Ask(Start(), "sum"));
    }

    [StoreFact]
    public async Task An_incremental_snapshot_is_completed_from_the_journal_or_passed_over()
    {
        await Ask(Start("pages"), new long[] { 100 });
        await Ask(Start(), new long[] { 1, 2, 3 });
        await Restart();
        _system.Events().Register(new PageCodec());
        await _store.Snapshots.Save(new SnapshotRow("sum", 1, 1, [1], 1001, "test.page"));
        await _store.Snapshots.Save(new SnapshotRow("sum", 2, 1, [2], 1001, "test.page"));
        Assert.Equal(105L, await Ask(Start(), "sum"));
    }

    [StoreFact]
    public async Task A_writer_that_comes_back_fails_a_strict_recovery_only()
    {
        JournalRow Row(long number, string writer)
            => Rows.Row(number, [0, 0, 0, 0, 0, 0, 0, 1]) with { Manifest = "test.added", WriterUuid = writer };
        JournalRow[] rows = [Row(1, "old"), Row(2, "new"), Row(3, "old")];
        await _store.Journal.Write([Rows.Write("sum", rows), Rows.Write("strict", rows)]);
        var failure = await Counter.Start(_system, "strict", isStrict: true).Failure.WaitAsync(Counter.Patience);
        Assert.Contains("event 3 of strict was written by old", failure, StringComparison.Ordinal);
        Assert.Equal(2L, await Ask(Start(), "sum"));
    }

    [StoreFact]
    public async Task A_shard_that_returns_to_a_machine_keeps_what_it_writes_there()
    {
        const string Shard = "hg/ab/2";
        var other = Counter.System(_store);
        foreach (var (machine, number) in ((ActorSystem, long)[])[(_system, 1), (other, 20), (_system, 300)])
        {
            var actor = Counter.Start(machine, Shard).Actor;
            await Ask(actor, new[] { number });
            await actor.GracefulStop(Counter.Patience);
        }
        await other.Terminate();
        Assert.Equal(321L, await Ask(Start(Shard), "sum"));
    }

    [StoreFact]
    public async Task An_event_without_codec_is_refused_and_its_actor_goes_on()
    {
        var actor = _system.ActorOf(Akka.Actor.Props.Create(() => new Anything()));
        Assert.Equal("refused", await Ask(actor, new object()));
        Assert.Equal("stored", await Ask(actor, "text"));
    }

    private protected abstract ValueTask<JournalDatabase> Open();

    protected abstract ValueTask Close();

    IActorRef Start(string id = "sum") => Counter.Start(_system, id).Actor;

    async Task Restart()
    {
        await _system.Terminate();
        _system = Counter.System(_store);
    }

    static Task<object> Ask(IActorRef actor, object message) => actor.Ask<object>(message, Counter.Patience);

    /// <summary>A snapshot whose sum is in an event of another stream.</summary>
    sealed record Page(byte Number) : IIncrementalSnapshot
    {
        public async Task<object> CompleteAsync(IJournal journal)
        {
            await foreach (var row in journal.Replay("pages", Number, Number, 1))
                return new Counter.Added(row.Message[^1]);
            throw new InvalidDataException("the page is missing");
        }
    }

    sealed class PageCodec : IEventCodec
    {
        public int Identifier => 1001;

        public string Manifest => "test.page";

        public bool Handles(object payload) => payload is Page;

        public byte[] Encode(object payload) => [((Page)payload).Number];

        public object Decode(ReadOnlySpan<byte> bytes) => new Page(bytes[0]);
    }

    sealed class Anything : ReceivePersistentActor
    {
        public Anything() => CommandAny(message => Persist(message, _ => Sender.Tell("stored")));

        public override string PersistenceId => "anything";

        protected override void OnPersistRejected(Exception cause, object @event, long sequenceNr)
            => Sender.Tell("refused");
    }
}

public sealed class SqlitePersistentActors : PersistentActorConformance, IDisposable
{
    readonly TemporaryFolder _folder = new();
    SqliteStore? _store;

    private protected override ValueTask<JournalDatabase> Open()
    {
        _store = SqliteStore.Open(_folder.File);
        return new(_store.Database);
    }

    public void Dispose() => _folder.Dispose();

    protected override ValueTask Close() => _store!.DisposeAsync();
}

using QuilActors.Protocols.Admin;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Admin.Journal;

/// <summary>Checks that imported records share a history with the stored stream. Mixing two histories would make an
/// actor recover to a state that never existed.</summary>
/// <param name="id">The stream.</param>
/// <param name="highest">The highest number the journal ever stored for it; 0 for an unknown one.</param>
/// <param name="journal">Where the stream is.</param>
/// <param name="snapshots">Where its snapshots are; null where none are kept.</param>
sealed class HistoryComparison(string id, long highest, IJournal journal, ISnapshots? snapshots) : IAsyncDisposable
{
    const string Remedy = "import into a journal without this stream, e.g. after moving journal.db away";

    IAsyncEnumerator<JournalRow>? _stored;
    JournalRow? _next;
    long _last;
    bool _hasCommon;
    bool _hasNew;

    /// <summary>Takes the next record.</summary>
    /// <exception cref="ImportRefusedException">The record conflicts with the stored one.</exception>
    public Task AddAsync(JournalRecord record) => record switch
    {
        { IsSnapshot: true } => AddSnapshotAsync(record),
        { IsDeleted: true } => AddDeletedAsync(record),
        _ => AddEventAsync(record),
    };

    /// <summary>Call it after the last record.</summary>
    /// <exception cref="ImportRefusedException">There are new records, but no overlap that proves a shared
    /// history.</exception>
    public void End()
    {
        if (highest > 0 && _hasNew && !_hasCommon)
            throw Unknown();
    }

    public ValueTask DisposeAsync() => _stored?.DisposeAsync() ?? ValueTask.CompletedTask;

    async Task AddSnapshotAsync(JournalRecord record)
    {
        if (snapshots is null)
            throw new ImportRefusedException("this journal keeps no snapshots", "");
        if (await snapshots.Load(id, SnapshotAdmin.Only(record.Number)) is not { } stored)
            _hasNew = true;
        else if (stored.Identifier == record.Identifier && stored.Manifest == record.Manifest
            && stored.Snapshot.AsSpan().SequenceEqual(record.Payload))
            _hasCommon = true;
        else
            throw Other($"snapshot {record.Number}");
    }

    async Task AddDeletedAsync(JournalRecord record)
    {
        if (record.Number > highest && highest > 0)
            throw Unknown();
        if (record.Number < highest || highest == 0)
            return;
        // A repeated import: the stream was emptied at the same number, or was about to be.
        _hasCommon = true;
        await foreach (var left in journal.Replay(id, 1, highest, 1))
            _hasCommon = left.Manifest == JournalImport.DeletedManifest;
    }

    async Task AddEventAsync(JournalRecord record)
    {
        if (record.Number <= _last)
            throw new ImportRefusedException($"event {record.Number} of {id} comes after event {_last}",
                "recreate the file with `quil journal export`");
        _last = record.Number;
        if (highest == 0)
            return;
        if (_stored is null)
        {
            _stored = journal.Replay(id, record.Number, long.MaxValue, long.MaxValue).GetAsyncEnumerator();
            await MoveAsync();
        }
        if (_next is { } stored && stored.SequenceNumber <= record.Number)
        {
            if (!IsSame(stored, record))
                throw Other($"event {stored.SequenceNumber}");
            _hasCommon = true;
            await MoveAsync();
        }
        else if (record.Number > highest)
            _hasNew = true;
        else if (_hasCommon)
            throw Other($"event {record.Number}");
    }

    async Task MoveAsync() => _next = await _stored!.MoveNextAsync() ? _stored.Current : null;

    ImportRefusedException Unknown()
        => new($"{id} already has events up to {highest}, and the import has none of them",
            "without an overlap, a shared history cannot be verified: " + Remedy);

    ImportRefusedException Other(string what)
        => new($"{what} of {id} differs from the stored one; nothing is imported",
            "the histories differ and may come from two nodes: " + Remedy);

    // The storage timestamp is not compared.
    static bool IsSame(JournalRow stored, JournalRecord record)
        => stored.SequenceNumber == record.Number && stored.WriterUuid == record.Writer
            && stored.Identifier == record.Identifier && stored.Manifest == record.Manifest
            && stored.Message.AsSpan().SequenceEqual(record.Payload);
}

using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Apps;

/// <summary>A primary's writes to its log. It has no state, so they can run concurrently.</summary>
sealed class LogWriter(DatabaseStore store, DatabaseLease lease, Func<int, byte[]> randomBytes)
{
    /// <summary>Their rows are removed in one transaction.</summary>
    const int SegmentBatches = 8_192;
    const int NonceBytes = 8;

    /// <summary>A batch without changes, for a snapshot that needs a new position.</summary>
    public static PageBatch EmptyBatch(DatabaseRow database)
        => new(database.Head with { Sequence = database.Head.Sequence + 1 }, 0, [], ChunkObjects.None);

    /// <summary>Makes the next batch, and stores its pages as objects unless they fit into its row.</summary>
    /// <returns>Null if nothing has changed.</returns>
    public async Task<PageBatch?> PrepareAsync(DatabaseRow database, IPageReader? changes)
    {
        if (changes is null)
            return null;
        var (sequence, isFirst) = (database.Head.Sequence + 1, changes.Image.Kind != database.Head.Image.Kind);
        var (reader, objects) = (new BatchReader(changes, allowsInline: !isFirst), ChunkObjects.None);
        var first = await reader.ReadAsync();
        if (isFirst || !first.IsEmpty)
        {
            var prefix = NewPrefix(database, isFirst ? DatabaseObjects.Snapshot : DatabaseObjects.Batch, sequence);
            objects = await store.UploadAsync(prefix, reader, first);
        }
        return reader.Inline is [] && objects.Count == 0 && changes.Image == database.Head.Image ? null
            : new(new(sequence, 0, changes.Image), changes.Pages, reader.Inline, objects) { BulkMap = reader.BulkMap };
    }

    /// <summary>Appends the batch, if any. A majority then has confirmed the lease and the end of the log.</summary>
    public async Task<DatabaseRow> AppendAsync(DatabaseRow database, PageBatch? batch)
    {
        var call = DatabaseCalls.Append(new(lease, batch));
        DatabaseRow confirmed;
        try
        {
            confirmed = await store.CallAsync<DatabaseRow>(call);
        }
        catch (Refusal full) when (full.Code == Refusal.OverLimit)
        {
            await StoreSegmentsAsync(database);
            confirmed = await store.CallAsync<DatabaseRow>(call);
        }
        var expected = (batch?.Position ?? database.Head) with { Time = confirmed.Head.Time };
        return confirmed.Head == expected ? confirmed : throw new DatabaseException(DatabaseFault.Fenced, terms
            => $"the {terms.Noun}'s log is at position {confirmed.Head.Sequence}, and differs from this node's copy");
    }

    /// <summary>Moves the batch rows into segments, at least up to the database's head.</summary>
    public async Task StoreSegmentsAsync(DatabaseRow database)
    {
        while (await (store.IsOfHost ? store.CallAsync<bool>(HostedCalls.StoreSegment(lease, database.Head.Sequence))
            : StoreSegmentAsync(database)))
            continue;
    }

    /// <returns>False if no row is left up to the database's head.</returns>
    public async Task<bool> StoreSegmentAsync(DatabaseRow database)
    {
        using var content = new MemoryStream();
        if (await ReadRowsAsync(database, content) is not [var first, ..] positions
            || first.Sequence > database.Head.Sequence)
            return false;
        var last = positions[^1];
        var key = NewPrefix(database, DatabaseObjects.Segment, last.Sequence) + "0000";
        await store.PutAsync(key, content.GetBuffer().AsMemory(0, (int)content.Length));
        await store.CallAsync<DatabaseRow>(DatabaseCalls.AddSegment(
            lease, new(key, database.Id, first.Sequence, last.Sequence, last.Time, content.Length)));
        return true;
    }

    /// <param name="pages">The whole database at its head.</param>
    public async Task<SnapshotRow> StoreSnapshotAsync(DatabaseRow database, IPageReader pages, SnapshotAdmission admit)
    {
        var upload = await UploadSnapshotAsync(
            database, (to, prefix) => SnapshotContent.UploadAsync(to, prefix, pages), admit);
        if (pages.Image != database.Head.Image)
            throw DatabaseException.WrittenDirectly();
        return await AddSnapshotAsync(upload);
    }

    /// <summary>It records its own deletion first, so that a crash leaks nothing. That precedes the admission, since it
    /// also frees what an earlier upload has left.</summary>
    public async Task<UploadedSnapshot> UploadSnapshotAsync(
        DatabaseRow database, SnapshotSource source, SnapshotAdmission admit)
    {
        var deletion = await store.CallToolAsync<DatabaseDeletion>(
            DatabaseToolCalls.BeginSnapshot(lease, database.Head.Sequence));
        try
        {
            var content = await admit(() => source(store, deletion.Import!));
            return new(content.Into(database.SnapshotOf(content.Objects)), deletion);
        }
        catch
        {
            await store.AbandonAsync(deletion);
            throw;
        }
    }

    public async Task<SnapshotRow> AddSnapshotAsync(UploadedSnapshot upload)
    {
        await store.CallToolAsync<DatabaseRow>(
            DatabaseToolCalls.CommitSnapshot(new(lease, upload.Deletion, upload.Row)));
        return upload.Row;
    }

    /// <summary>Reads the oldest rows, as many as make one segment.</summary>
    async Task<List<DatabasePosition>> ReadRowsAsync(DatabaseRow database, MemoryStream content)
    {
        var positions = new List<DatabasePosition>();
        for (var after = 0L; after < database.Head.Sequence; after = positions[^1].Sequence)
        {
            var page = await store.CallAsync<LogPage>(DatabaseCalls.Read(database.Id, after, rowsOnly: true));
            await content.WriteAsync(page.Batches);
            positions.AddRange(PageBatch.DecodeAll(page.Batches).Select(static batch => batch.Position));
            if (page.Batches.Length == 0 || positions.Count >= SegmentBatches
                || content.Length > DatabaseLimits.SegmentBytes * 3 / 2)
                break;
        }
        return positions;
    }

    string NewPrefix(DatabaseRow database, string kind, long sequence)
        => DatabaseObjects.Upload(database.Id, kind, sequence, lease.Token, randomBytes(NonceBytes));
}

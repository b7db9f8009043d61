using QuilActors.Client.Endpoints;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Spaces.Graphs;
using QuilActors.Query;
using QuilActors.Query.Sparql.Requests;

namespace QuilActors.Client.Private;

/// <summary>Keeps a <see cref="GraphReplica"/> in step with its space, and appends changes and snapshots.
/// Thread-safe. A query does not wait for the relay.</summary>
sealed class GraphLog(Space space) : IDisposable
{
    readonly GraphReplica _replica = new(space.Id, GraphLimits.Default);

    /// <summary>Guards the statements. It is taken last.</summary>
    readonly RequestRunner _runner = new();

    /// <summary>Guards the replica's position: the statements change only under both locks.</summary>
    readonly SemaphoreSlim _position = new(1);

    /// <summary>Keeps this process's updates from conflicting with each other. It is taken first.</summary>
    readonly SemaphoreSlim _writer = new(1);

    long _applied;

    /// <summary>A query must see the entries below this position. The first one thus loads the graph.</summary>
    long _required = 1;

    public QueryLimits Limits { get; set; } = new();

    /// <summary>Whether the caller has just synchronized, so that only a conflict makes an update do so.</summary>
    public bool IsFresh { get; set; }

    /// <summary>Applies what the device has stored. It sends requests only for parts that the device lacks.</summary>
    public Task CatchUpAsync(CancellationToken cancel) => WhenCurrentAsync(static () => Task.FromResult(0), cancel);

    /// <summary>Reads the statements, which include all that this object has written.</summary>
    public async Task<T> ReadAsync<T>(Func<QuadSet, SparqlRequest, T> read, CancellationToken cancel)
    {
        if (Volatile.Read(ref _applied) < Volatile.Read(ref _required))
            await CatchUpAsync(cancel);
        return await _runner.RunAsync(Limits, null, request => read(_replica.Quads, request), cancel);
    }

    /// <summary>Catches up, and keeps the statements from changing until <paramref name="use"/> ends.</summary>
    public Task UseAsync(Func<QuadSet, Task> use, CancellationToken cancel) => WhenCurrentAsync(async () =>
    {
        await use(_replica.Quads);
        return 0;
    }, cancel);

    /// <summary>Appends a change directly after the state from which it was computed. After a conflict it computes
    /// the change again, so changes are serializable.</summary>
    public async Task ChangeAsync(
        Func<QuadSet, SparqlRequest, GraphChange> compute, string? baseIri, CancellationToken cancel)
    {
        (GraphChange Change, SpaceDraft Draft)? earlier = null;
        await _writer.WaitAsync(cancel);
        try
        {
            long? position;
            try
            {
                position = await AppendAsync(BuildAsync, IsFresh, cancel);
            }
            catch (PrivateException full) when (full.Error == PrivateError.Full)
            {
                if (!await TrySnapshotAsync(static replica => replica.CanSnapshot, cancel))
                    throw;
                position = await AppendAsync(BuildAsync, isFresh: false, cancel);
            }
            if (position is null)
                return;
            Volatile.Write(ref _required, position.Value + 1);
            // Only a snapshot frees what was deleted.
            var frees = earlier?.Change is { Shrinks: true } last
                && space.Usage.Bytes + last.Deleted.Bytes + Padme.BytesMin > space.Usage.BytesMax;
            await TrySnapshotAsync(replica => replica.IsSnapshotDue || (frees && replica.CanSnapshot), cancel);
        }
        finally
        {
            _writer.Release();
        }

        Task<SpaceDraft?> BuildAsync(CancellationToken token) => WhenCurrentAsync(
            () => _runner.RunAsync(Limits, baseIri, request => DraftOf(compute(_replica.Quads, request)), token),
            token);

        SpaceDraft? DraftOf(GraphChange change)
        {
            if (change.IsEmpty)
                return null;
            // Parts that are already uploaded serve again, so conflicts do not fill the space.
            if (earlier is not { } same || !same.Change.IsSameAs(change))
            {
                var update = GraphContent.Update(space.Id, change, space.Entropy);
                earlier = (change, Stored(RequireRoom(update, change.Shrinks)));
            }
            return earlier.Value.Draft with { After = _replica.Next, IsRepair = change.Shrinks };
        }
    }

    public void Dispose()
    {
        _runner.Dispose();
        _position.Dispose();
        _writer.Dispose();
    }

    async Task<long?> AppendAsync(
        Func<CancellationToken, Task<SpaceDraft?>> build, bool isFresh, CancellationToken cancel)
    {
        if (!isFresh)
            return await space.UpdateAsync(build, cancel);
        return await build(cancel) is { } draft
            ? await space.TryAppendAsync(draft, cancel) ?? await space.UpdateAsync(build, cancel)
            : null;
    }

    /// <summary>Catches up, and writes a snapshot if one is wanted. It reports a failure as a notice, because the
    /// caller's update may already be stored.</summary>
    /// <returns>Whether the floor has risen.</returns>
    async Task<bool> TrySnapshotAsync(Func<GraphReplica, bool> isWanted, CancellationToken cancel)
    {
        try
        {
            var draft = await WhenCurrentAsync(
                async () => isWanted(_replica) ? await OwnThread.Run(Snapshot) : null, cancel);
            if (draft is null)
                return false;
            // Later updates leave it valid. The space drops it if another snapshot has reached its floor.
            await space.TryAppendAsync(draft, cancel);
            await CatchUpAsync(cancel);
            return true;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception fault) when (fault is PrivateException or GraphException or IOException)
        {
            space.Notice($"the log of {space.Title} could not be compacted: {fault.Message}");
            return false;
        }

        SpaceDraft Snapshot()
        {
            _replica.PostponeSnapshot();
            var snapshot = Stored(GraphContent.Snapshot(space.Id, _replica.Quads, space.Entropy));
            return snapshot with { Floor = _replica.Next };
        }
    }

    /// <summary>The relay would take the parts, refuse their entry, and count them until they expire.</summary>
    GraphDraft RequireRoom(GraphDraft update, bool shrinks)
    {
        var (bytes, (used, allowed)) = (update.Parts.Sum(static part => (long)part.Length), space.Usage);
        return bytes == 0 || allowed == 0 || bytes <= ((shrinks ? 2 : 1) * allowed) - used ? update
            : throw new PrivateException(bytes > allowed && !shrinks ? PrivateError.TooLarge : PrivateError.Full,
                $"this update is too large: it takes {bytes} bytes, and {space.Title} has used {used} of its {allowed}",
                (shrinks ? "delete less at once" : "add less, delete statements first")
                + ", or ask the relay's operator for a larger --space-size");
    }

    SpaceDraft Stored(GraphDraft draft)
    {
        foreach (var (hash, part) in draft.Hashes.Zip(draft.Parts))
            space.StorePart(hash, part);
        return new SpaceDraft(draft.Type, draft.Content) { Parts = draft.Hashes };
    }

    async Task<T> WhenCurrentAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        await _position.WaitAsync(cancel);
        try
        {
            do
            {
                await foreach (var item in space.ReadAsync(_replica.Next, cancel))
                    Add(item);
            }
            while (!await TryApplyAllAsync(cancel));
            if (!_replica.IsCurrent)
            {
                throw new PrivateException(PrivateError.Invalid,
                    $"the snapshot of {space.Title} for position {_replica.Floor} is not understood",
                    "upgrade this program, or export the graph on a device that can still read it")
                { Position = _replica.Floor };
            }
            Volatile.Write(ref _applied, _replica.Next);
            return await work();
        }
        finally
        {
            _position.Release();
        }
    }

    void Add(SpaceItem item)
    {
        if (item.Kind == ItemKind.Gap)
        {
            _replica.Gap(item.Floor);
        }
        else if (item.Kind == ItemKind.Data)
        {
            _replica.Add(new GraphEntry(
                item.Position, item.Floor, item.Type, item.Content, item.Parts, item.Bytes));
        }
        else
        {
            _replica.Pass(item.Next);
        }
    }

    /// <returns>False if the log must be read again.</returns>
    async Task<bool> TryApplyAllAsync(CancellationToken cancel)
    {
        var next = _replica.Next;
        while (_replica.Pending is { } entry)
        {
            var parts = new List<byte[]>();
            try
            {
                foreach (var hash in entry.Parts)
                    parts.Add(await space.GetPartAsync(hash, cancel));
            }
            catch (PrivateException gone) when (gone.Error == PrivateError.Trimmed)
            {
                await space.SyncAsync(cancel);
                if (space.Progress.Floor > _replica.Floor)
                    return false;
                throw;
            }
            foreach (var skipped in await _runner.RunAsync(Limits, null, _ => ApplyRun(parts), cancel))
            {
                space.Notice($"entry {skipped} of {space.Title} is not understood or too large, and was skipped. "
                    + "This device no longer compacts the log; upgrade it, or copy what it has read with "
                    + "`quil private create NEW --from NAME`");
            }
        }
        return _replica.Next == next;
    }

    /// <summary>Applies the pending entry, and those after it that have no parts.</summary>
    /// <returns>The positions of the skipped ones.</returns>
    List<long> ApplyRun(List<byte[]> parts)
    {
        var skipped = new List<long>();
        for (; _replica.Pending is { } entry && entry.Parts.Count == parts.Count; parts.Clear())
        {
            if (!_replica.Apply(parts))
                skipped.Add(entry.Position);
        }
        return skipped;
    }
}

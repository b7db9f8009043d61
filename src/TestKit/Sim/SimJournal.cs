using QuilActors.Storage.Events;

namespace QuilActors.TestKit.Sim;

/// <summary>A simulated journal with ordered transactions and group commit. A write is acknowledged after a
/// sync.</summary>
sealed class SimJournal : IJournal
{
    const int EventBytesMax = 8 * 1024 * 1024;

    static readonly TraceName WriteName = new("journal-write");

    readonly World _world;
    readonly SimNode _node;
    readonly Dictionary<string, Stream> _streams = new(StringComparer.Ordinal);
    readonly Dictionary<int, long> _leases = [];
    readonly List<Transaction> _unsynced = [];
    readonly Queue<(long Number, TaskCompletionSource Done)> _waiting = new();
    long _written;
    bool _isSyncing;
    int _life;

    internal SimJournal(World world, SimNode node) => (_world, _node) = (world, node);

    /// <summary>Rows stored so far, also those lost since.</summary>
    public long RowsStored { get; private set; }

    /// <summary>The number of the newest transaction.</summary>
    internal long Written => _written;

    /// <summary>The number of the newest transaction that is synced, or that survived a crash.</summary>
    internal long Durable { get; private set; }

    SimDisk Disk => _node.Disk;

    /// <summary>Sets a shard's lease epoch, as its placement would.</summary>
    public void SetLease(int shard, long epoch)
    {
        if (_leases.TryGetValue(shard, out var held) && epoch < held)
            _world.Break("epochs-never-fall", $"{_node.Name}: shard {shard} from epoch {held} to {epoch}");
        _leases[shard] = epoch;
    }

    /// <inheritdoc />
    public async ValueTask<WriteResult[]> Write(IReadOnlyList<StoredWrite> batch)
    {
        Disk.Record(WriteName, HashOf(batch));
        if (Disk.Has(DiskFaultKind.WriteError) || Disk.Has(DiskFaultKind.Full))
        {
            await Disk.DelayAsync(Disk.Latency());
            throw new IOException($"{_node.Name}: cannot write to the journal's disk");
        }
        var life = _life;
        var results = new WriteResult[batch.Count];
        for (var i = 0; i < results.Length; i++)
            results[i] = Store(batch[i]);
        await SyncAsync();
        for (var i = 0; life == _life && i < results.Length; i++)
        {
            if (results[i].Outcome == WriteOutcome.Stored)
                Acknowledge(batch[i]);
        }
        return results;
    }

    /// <inheritdoc />
    public async IAsyncEnumerable<JournalRow> Replay(string id, long from, long to, long max)
    {
        await Disk.DelayAsync(Disk.Latency());
        ThrowIfUnreadable();
        foreach (var row in _streams.TryGetValue(id, out var stream) ? stream.Read(from, to, max) : [])
            yield return row;
    }

    /// <inheritdoc />
    public async ValueTask<long> Highest(string id)
    {
        await Disk.DelayAsync(Disk.Latency());
        ThrowIfUnreadable();
        return HighestNow(id);
    }

    /// <inheritdoc />
    public async ValueTask DeleteTo(string id, long n)
    {
        await Disk.DelayAsync(Disk.Latency());
        if (!_streams.TryGetValue(id, out var stream))
            return;
        while (stream.Rows.Count > 0 && stream.Rows.GetKeyAtIndex(0) <= n)
            stream.Rows.RemoveAt(0);
    }

    /// <summary>The highest number of an id without touching the disk.</summary>
    public long HighestNow(string id) => _streams.TryGetValue(id, out var stream) ? stream.Highest : 0;

    /// <summary>The highest acknowledged sequence number of an id.</summary>
    public long AcknowledgedNow(string id) => _streams.TryGetValue(id, out var stream) ? stream.Acknowledged : 0;

    /// <summary>All rows of an id, without simulated I/O; for assertions.</summary>
    public IReadOnlyList<JournalRow> RowsNow(string id)
        => _streams.TryGetValue(id, out var stream) ? [.. stream.Rows.Values] : [];

    /// <summary>Changes the rows of a stream, as someone with access to the database would.</summary>
    internal void Tamper(string id, Action<SortedList<long, JournalRow>> change)
    {
        var stream = _streams[id];
        change(stream.Rows);
        stream.Highest = stream.Acknowledged = stream.Rows.Keys.LastOrDefault();
    }

    /// <summary>How many events each stream has, without touching the disk.</summary>
    internal IEnumerable<(string Id, int Events)> EventsNow
        => _streams.Select(stream => (stream.Key, stream.Value.Rows.Count));

    /// <returns>Puts the events that are synced now on the wiped disk.</returns>
    internal Action<SimNode> Backup()
    {
        var copies = _streams.ToDictionary(pair => pair.Key, pair => pair.Value.CopyUpTo(
            _unsynced.Find(write => write.Stream == pair.Value)?.HighestBefore ?? pair.Value.Highest));
        return node =>
        {
            foreach (var (id, copy) in copies)
                node.Journal._streams.Add(id, copy.CopyUpTo(copy.Highest));
        };
    }

    internal void Crash(CrashMode mode)
    {
        _life++;
        _isSyncing = false;
        _waiting.Clear();
        if (mode == CrashMode.WipeDisk)
        {
            _streams.Clear();
            _leases.Clear();
            _unsynced.Clear();
            return;
        }
        var kept = Disk.Random.Below(_unsynced.Count + 1);
        Durable = kept > 0 ? _unsynced[kept - 1].Number : Durable;
        for (var i = _unsynced.Count - 1; i >= kept; i--)
            Undo(_unsynced[i]);
        _unsynced.Clear();
        foreach (var (id, stream) in _streams.OrderBy(s => s.Key, StringComparer.Ordinal))
        {
            if (stream.Highest < stream.Acknowledged)
                _world.Break("acknowledged-writes-survive",
                    $"{_node.Name}: {id} ends at {stream.Highest}, {stream.Acknowledged} was acknowledged");
        }
    }

    void ThrowIfUnreadable()
    {
        if (Disk.Has(DiskFaultKind.ReadError))
            throw new IOException($"{_node.Name}: cannot read from the journal's disk");
    }

    WriteResult Store(StoredWrite write)
    {
        if (!_streams.TryGetValue(write.Id, out var stream))
            _streams.Add(write.Id, stream = new Stream());
        foreach (var row in write.AtomicRows)
        {
            if (row.Message.Length <= EventBytesMax)
                continue;
            stream.Rejected += write.AtomicRows.Length;
            return WriteResult.Rejected($"an event of {write.Id} has more than {EventBytesMax} bytes");
        }
        if (write.Shard is { } shard && (!_leases.TryGetValue(shard, out var epoch) || epoch != write.Epoch))
            return WriteResult.Fenced($"shard {shard} is not held under epoch {write.Epoch}");
        foreach (var row in write.AtomicRows)
        {
            if (row.SequenceNumber <= stream.Highest)
                return WriteResult.Fenced($"sequence number {row.SequenceNumber} of {write.Id} is taken");
        }
        if (write.AtomicRows[0].SequenceNumber > stream.Highest + 1 + stream.Rejected && _world.Options.BuiltIn)
            _world.Break("numbers-without-gaps",
                $"{_node.Name}: {write.Id} continues at {write.AtomicRows[0].SequenceNumber} after {stream.Highest}");
        stream.Rejected = 0;
        _unsynced.Add(new Transaction(++_written, stream, stream.Highest, write));
        foreach (var row in write.AtomicRows)
            stream.Rows.Add(row.SequenceNumber, row);
        stream.Highest = write.AtomicRows[^1].SequenceNumber;
        RowsStored += write.AtomicRows.Length;
        return WriteResult.Stored;
    }

    /// <summary>Ends when all that was written so far is durable.</summary>
    internal Task SyncAsync()
    {
        var done = new TaskCompletionSource();
        _waiting.Enqueue((_written, done));
        BeginSync();
        return done.Task;
    }

    /// <summary>Runs one sync at a time; writes that arrive meanwhile form the next group.</summary>
    void BeginSync()
    {
        if (_isSyncing)
            return;
        _isSyncing = true;
        var (life, upTo) = (_life, _written);
        _world.After(Disk.SyncLatency(), () =>
        {
            if (life == _life)
                EndSync(upTo);
        });
    }

    void EndSync(long upTo)
    {
        (_isSyncing, Durable) = (false, upTo);
        var count = _unsynced.FindIndex(t => t.Number > upTo);
        _unsynced.RemoveRange(0, count < 0 ? _unsynced.Count : count);
        while (_waiting.TryPeek(out var first) && first.Number <= upTo)
        {
            _waiting.Dequeue();
            first.Done.SetResult();
        }
        if (_waiting.Count > 0)
            BeginSync();
    }

    void Acknowledge(StoredWrite write)
    {
        if (_streams.TryGetValue(write.Id, out var stream))
            stream.Acknowledged = Math.Max(stream.Acknowledged, write.AtomicRows[^1].SequenceNumber);
    }

    static ulong HashOf(IReadOnlyList<StoredWrite> batch)
    {
        var hash = (ulong)batch.Count;
        foreach (var write in batch)
        {
            foreach (var row in write.AtomicRows)
                hash = Trace.Mix(hash, Trace.HashOf(row.Message));
        }
        return hash;
    }

    static void Undo(Transaction transaction)
    {
        foreach (var row in transaction.Write.AtomicRows)
            transaction.Stream.Rows.Remove(row.SequenceNumber);
        transaction.Stream.Highest = transaction.HighestBefore;
    }

    sealed class Stream
    {
        public SortedList<long, JournalRow> Rows { get; } = [];

        public long Highest { get; set; }

        public long Acknowledged { get; set; }

        public Stream CopyUpTo(long highest)
        {
            var copy = new Stream { Highest = highest, Acknowledged = highest };
            foreach (var row in Read(0, highest, long.MaxValue))
                copy.Rows.Add(row.SequenceNumber, row);
            return copy;
        }

        /// <summary>The rows of these numbers as they are now.</summary>
        public JournalRow[] Read(long from, long to, long max)
        {
            var (first, end) = (IndexOf(from), to == long.MaxValue ? Rows.Count : IndexOf(to + 1));
            var rows = new JournalRow[Math.Clamp(end - first, 0, max)];
            for (var i = 0; i < rows.Length; i++)
                rows[i] = Rows.GetValueAtIndex(first + i);
            return rows;
        }

        /// <summary>Where the first row with at least this number is.</summary>
        int IndexOf(long number)
        {
            var (low, high) = (0, Rows.Count);
            while (low < high)
            {
                var middle = (low + high) / 2;
                (low, high) = Rows.GetKeyAtIndex(middle) < number ? (middle + 1, high) : (low, middle);
            }
            return low;
        }

        /// <summary>How many numbers after the highest were rejected; the next write may skip them.</summary>
        public int Rejected { get; set; }
    }

    sealed class Transaction(long number, Stream stream, long highestBefore, StoredWrite write)
    {
        public long Number => number;

        public Stream Stream => stream;

        public long HighestBefore => highestBefore;

        public StoredWrite Write => write;
    }
}

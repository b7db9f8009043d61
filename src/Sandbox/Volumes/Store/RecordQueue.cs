namespace QuilActors.Sandbox.Volumes;

/// <summary>The records of one batch, which are first all written and then all read. Only a few chunks stay in
/// memory, since a migration can rewrite the whole volume before anything is replicated.</summary>
/// <param name="openSpill">Creates a temporary file.</param>
sealed class RecordQueue(Func<Stream> openSpill)
{
    /// <summary>What it holds before it spills.</summary>
    public const int MemoryBytes = 3 * RecordChunk.FullBytes;

    readonly RecordWriter _last = new();
    readonly Queue<ArraySegment<byte>> _first = [];
    readonly Queue<int> _spilled = [];
    Stream? _spill;
    int _firstBytes;

    public long SpilledBytes { get; private set; }

    public long Bytes => _firstBytes + SpilledBytes + _last.Written.Length;

    Stack<byte[]> Unused => SpareBuffers.Of<Stack<byte[]>>(this);

    /// <summary>The writer for one more record.</summary>
    public RecordWriter Next()
    {
        if (!_last.IsFull)
            return _last;
        var records = _last.Written;
        if (_firstBytes < MemoryBytes)
        {
            var kept = TakeBuffer();
            records.CopyTo(kept);
            _first.Enqueue(new(kept, 0, records.Length));
            _firstBytes += records.Length;
        }
        else
        {
            (_spill ??= openSpill()).Write(records);
            _spilled.Enqueue(records.Length);
            SpilledBytes += records.Length;
        }
        _last.Reset();
        return _last;
    }

    /// <summary>The records of the oldest chunk, which are valid until the next call.</summary>
    public ReadOnlySpan<byte> Dequeue()
    {
        if (_first.TryDequeue(out var kept))
        {
            Unused.Push(kept.Array!);
            _firstBytes -= kept.Count;
            return kept;
        }
        if (_spilled.TryDequeue(out var length))
        {
            _spill!.Seek(-SpilledBytes, SeekOrigin.End);
            var buffer = TakeBuffer();
            _spill.ReadExactly(buffer, 0, length);
            Unused.Push(buffer);
            SpilledBytes -= length;
            return buffer.AsSpan(0, length);
        }
        var records = _last.Written;
        Clear();
        return records;
    }

    public void Clear()
    {
        _spill?.Dispose();
        (_spill, SpilledBytes, _firstBytes) = (null, 0, 0);
        _first.Clear();
        _spilled.Clear();
        _last.Reset();
    }

    byte[] TakeBuffer() => Unused.TryPop(out var buffer) ? buffer : SpareBuffers.NewChunk();
}

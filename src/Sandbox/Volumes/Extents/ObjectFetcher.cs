using System.Text;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Gets objects from the node for a helper, and keeps the last few in memory. It never takes the store's lock,
/// so its holder may wait here. Thread-safe.</summary>
sealed class ObjectFetcher(Stream socket)
{
    const int RecentMax = 8;

    readonly OrderedDictionary<string, Request> _recent = [];
    readonly Queue<Request> _open = [];
    readonly RecordChunk _decoder = new();
    bool _wasUsed;

    /// <summary>The objects that the holder of the store's lock has fetched beforehand.</summary>
    public IReadOnlyDictionary<string, Request>? Prepared { get; set; }

    /// <inheritdoc cref="ExtentTable.Fetch"/>
    public ObjectWrites Get(string key)
    {
        var request = Prepared?.GetValueOrDefault(key) ?? Begin(key);
        return request.Wait() ?? throw new UnreadableExtentException(key, request.Answer != ObjectFeed.Unavailable)
        {
            IsFinal = request.Answer is not (ObjectFeed.Unavailable or ObjectFeed.OutOfReach),
        };
    }

    public Request Begin(string key)
    {
        lock (_recent)
        {
            if (!_recent.Remove(key, out var request))
            {
                _open.Enqueue(request = new(key));
                socket.Write(Encoding.Latin1.GetBytes(key + '\n'));
            }
            if (_recent.Count == RecentMax)
                _recent.RemoveAt(0);
            _wasUsed = true;
            return _recent[key] = request;
        }
    }

    /// <summary>Like <see cref="Begin"/>, unless enough is under way.</summary>
    public void ReadAhead(string key)
    {
        lock (_recent)
        {
            if (_open.Count < RecentMax / 2)
                Begin(key);
        }
    }

    /// <summary>Forgets the objects if none was used since the last call.</summary>
    public void Trim()
    {
        lock (_recent)
        {
            if (!_wasUsed)
                _recent.Clear();
            _wasUsed = false;
        }
    }

    /// <summary>Receives the answers until the node is gone.</summary>
    public void Receive()
    {
        using var reader = new BinaryReader(socket, Encoding.Latin1, leaveOpen: true);
        try
        {
            while (true)
                Receive(reader.ReadInt32());
        }
        catch (IOException)
        {
            // The helper ends with the node.
        }
    }

    void Receive(int length)
    {
        var chunk = SpareBuffers.ChunkOf(this).AsSpan(0, Math.Max(0, length));
        socket.ReadExactly(chunk);
        var writes = ObjectWrites.Decode(_decoder, chunk, isKept: true);
        lock (_recent)
        {
            var request = _open.Dequeue();
            if (writes is null)
                _recent.Remove(request.Key);
            request.Complete(writes, length);
        }
    }

    public sealed class Request(string key)
    {
        readonly object _done = new();
        ObjectWrites? _writes;
        bool _isDone;

        public string Key => key;

        /// <summary>The length of the chunk, or a failure of <see cref="ObjectFeed"/>.</summary>
        public int Answer { get; private set; }

        public ObjectWrites? Wait()
        {
            lock (_done)
            {
                while (!_isDone)
                    Monitor.Wait(_done);
                return _writes;
            }
        }

        public void Complete(ObjectWrites? writes, int answer)
        {
            lock (_done)
            {
                (_writes, Answer, _isDone) = (writes, answer, true);
                Monitor.PulseAll(_done);
            }
        }
    }
}

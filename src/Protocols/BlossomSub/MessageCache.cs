using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>GossipSub's message cache (mcache): recent messages are advertised by IHAVE and served on IWANT. Each is
/// found through its longer-lived <see cref="SeenCache"/> entry. The first few short messages keep their receive
/// buffers; others are copied into reusable blocks to reduce GC work.</summary>
sealed class MessageCache(int historyLength, int historyGossip, long bytesMax)
{
    /// <summary>The number of messages cached without copying.</summary>
    public const int LooseMax = 64;

    const int ShortBytesMax = ByteBlocks.BlockBytes / 8;

    readonly LinkedList<Window> _windows = new([new Window()]);
    readonly ByteBlocks _blocks = new(), _large = new(ByteBlocks.LargeBlockBytes);

    /// <summary>How often each message was served to each peer.</summary>
    readonly Dictionary<Seen, Dictionary<PeerId, int>> _given = [];

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    public void Put(Seen message, Key key, ReadOnlyMemory<byte> raw)
    {
        if (raw.Length > bytesMax || message.Kept is not null)
            return;
        message.Kept = ByteBlocks.IsLarge(raw.Length) ? _large.Keep(raw.Span)
            : Count < LooseMax || raw.Length > ShortBytesMax ? new KeptBytes(raw, null)
            : _blocks.Keep(raw.Span);
        _windows.First!.Value.Add(message, key);
        Count++;
        Bytes += raw.Length;
        while (Bytes > bytesMax)
            DropOldest();
    }

    /// <summary>The message for a peer that asks for it; false if it is not here or was given too often.</summary>
    public bool TryGive(Seen message, PeerId peer, int timesMax, out ReadOnlyMemory<byte> raw)
    {
        raw = default;
        if (message.Kept is not { } kept)
            return false;
        if (!_given.TryGetValue(message, out var times))
            _given.Add(message, times = []);
        var given = times.GetValueOrDefault(peer);
        if (given >= timesMax)
            return false;
        times[peer] = given + 1;
        raw = kept.Give();
        return true;
    }

    /// <summary>The keys of the last windows, in the order in which they were first used.</summary>
    public List<Key> GossipKeys()
    {
        var keys = new List<Key>();
        foreach (var window in _windows.Take(historyGossip))
        {
            foreach (var key in window.Keys)
            {
                if (!keys.Contains(key))
                    keys.Add(key);
            }
        }
        return keys;
    }

    /// <summary>The ids of a key in the last windows, the newest window first.</summary>
    public List<MessageId> GossipIds(Key key)
    {
        var ids = new List<MessageId>();
        foreach (var window in _windows.Take(historyGossip).Where(window => window.Keys.Contains(key)))
        {
            foreach (var (message, of) in window.Entries)
            {
                if (of.Equals(key))
                    ids.Add(message.Id);
            }
        }
        return ids;
    }

    /// <summary>A heartbeat has passed.</summary>
    public void Shift()
    {
        if (_windows.Count == historyLength)
        {
            foreach (var (message, _) in _windows.Last!.Value.Entries)
                Drop(message);
            _windows.RemoveLast();
        }
        _windows.AddFirst(new Window());
        _blocks.Trim();
        _large.Trim();
    }

    void DropOldest()
    {
        for (var window = _windows.Last; window is not null; window = window.Previous)
        {
            if (!window.Value.TryTakeOldest(out var message))
                continue;
            Drop(message);
            return;
        }
    }

    void Drop(Seen message)
    {
        var kept = message.Kept!.Value;
        message.Kept = null;
        Count--;
        Bytes -= kept.Length;
        _blocks.Drop(kept);
        _large.Drop(kept);
        if (_given.Count > 0)
            _given.Remove(message);
    }

    /// <summary>What came between two heartbeats.</summary>
    sealed class Window
    {
        public Queue<(Seen Message, Key Key)> Entries { get; } = new();

        public List<Key> Keys { get; } = [];

        public void Add(Seen message, Key key)
        {
            Entries.Enqueue((message, key));
            if (Keys.Count == 0 || !(Keys[^1].Equals(key) || Keys.Contains(key)))
                Keys.Add(key);
        }

        public bool TryTakeOldest(out Seen message)
        {
            var taken = Entries.TryDequeue(out var oldest);
            message = oldest.Message;
            return taken;
        }
    }
}

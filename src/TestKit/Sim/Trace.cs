using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using QuilActors.Actors.Inspection;

namespace QuilActors.TestKit.Sim;

/// <summary>What a record of the trace is about.</summary>
public enum TraceKind
{
    /// <summary>An actor got a message.</summary>
    Msg,

    /// <summary>A timer fired.</summary>
    Timer,

    /// <summary>Bytes arrived.</summary>
    Net,

    /// <summary>Bytes were handed to a disk or journal.</summary>
    Disk,

    /// <summary>A fault happened.</summary>
    Fault,

    /// <summary>Something was checked or noted.</summary>
    Check,
}

/// <summary>One record of the trace.</summary>
/// <param name="Index">Counts from 1.</param>
/// <param name="Ticks">Virtual time, 100 ns.</param>
/// <param name="Node">Index of the node; -1 for the world.</param>
/// <param name="Actor">Incarnation number of the actor in its system; 0 for none.</param>
/// <param name="Kind">What it is about.</param>
/// <param name="Type">Full name of the message type, or what happened.</param>
/// <param name="Payload">Hash of the payload; 0 if it has none.</param>
public readonly record struct TraceRecord(
    long Index, long Ticks, int Node, long Actor, TraceKind Kind, string Type, ulong Payload)
{
    /// <summary>A human-readable line; the world and its shared resources appear as n0.</summary>
    public override string ToString()
        => $"{Index} {new TimeSpan(Ticks)} n{Math.Max(Node + 1, 0)}/{Actor} {Kind} {Type}"
            + (Payload == 0 ? "" : $" {Payload:x16}");
}

/// <summary>The event trace of a run: a running hash of all records and a ring buffer of the newest.</summary>
public sealed class Trace
{
    const ulong Start = 0x5175696C53696D31;
    const ulong Factor = 0x9E3779B97F4A7C15;
    const ulong FnvStart = 0xCBF29CE484222325;
    const ulong FnvFactor = 0x100000001B3;
    const int PageRecords = 1_024;

    /// <summary>Records between two kept hashes.</summary>
    public const int HashInterval = 1_000;

    readonly int _recordsMax;
    readonly List<ulong> _hashes = [];
    readonly ArrayBufferWriter<byte> _payload = new();

    // Paged, because one array would go on the large object heap, which is rarely collected.
    readonly Slot[]?[] _pages;
    Slot[] _page;
    int _pageIndex;
    int _at;
    int _untilHash = HashInterval;

    internal Trace(int recordsMax)
    {
        _recordsMax = recordsMax;
        _pages = new Slot[]?[(recordsMax + PageRecords - 1) / PageRecords + 1];
        _pages[0] = _page = new Slot[PageRecords];
    }

    /// <summary>Over all records so far.</summary>
    public ulong Hash { get; private set; } = Start;

    /// <summary>Records so far.</summary>
    public long Count { get; private set; }

    /// <summary>The hash after each 1,000 records.</summary>
    public IReadOnlyList<ulong> Hashes => _hashes;

    /// <summary>Where each record goes as it is made; null for nowhere.</summary>
    internal Action<TraceRecord>? Output { get; set; }

    /// <summary>The newest records, oldest first.</summary>
    public IEnumerable<TraceRecord> Newest(int count)
    {
        var held = Math.Min(Count, Math.Min(count, _recordsMax));
        for (var index = Count - held; index < Count; index++)
        {
            var slot = _pages[(int)(index / PageRecords % _pages.Length)]![(int)(index % PageRecords)];
            yield return slot.ToRecord(index + 1);
        }
    }

    /// <summary>FNV-1a of the bytes.</summary>
    public static ulong Fnv(ReadOnlySpan<byte> bytes)
    {
        var hash = FnvStart;
        foreach (var b in bytes)
            hash = (hash ^ b) * FnvFactor;
        return hash;
    }

    /// <summary>FNV-1a of the text's UTF-8.</summary>
    public static ulong Fnv(string text) => Fnv(Encoding.UTF8.GetBytes(text));

    /// <summary>Hashes network and disk payloads eight bytes at a time, in an eighth of the time of
    /// <see cref="Fnv(ReadOnlySpan{byte})"/>, to expose any difference between runs.</summary>
    internal static ulong HashOf(ReadOnlySpan<byte> bytes)
    {
        var hash = FnvStart ^ (ulong)bytes.Length;
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
            hash = Mix(hash, BinaryPrimitives.ReadUInt64LittleEndian(bytes));
        var rest = 0ul;
        foreach (var b in bytes)
            rest = rest << 8 | b;
        return Mix(hash, rest);
    }

    internal static ulong Mix(ulong hash, ulong word)
    {
        hash = (BitOperations.RotateLeft(hash, 5) ^ word) * Factor;
        return hash ^ (hash >> 32);
    }

    internal ulong PayloadOf(ITraceHash message)
    {
        _payload.ResetWrittenCount();
        message.WriteTrace(_payload);
        return Fnv(_payload.WrittenSpan);
    }

    internal void Add(long ticks, int node, long actor, TraceKind kind, TraceName name, ulong payload)
    {
        var hash = Mix(Hash, (ulong)ticks);
        hash = Mix(hash, (ulong)(uint)node);
        hash = Mix(hash, (ulong)actor);
        hash = Mix(hash, name.Hash);
        Hash = Mix(hash, payload);
        Count++;
        if (_at == PageRecords)
            TurnPage();
        ref var slot = ref _page[_at++];
        slot.Ticks = ticks;
        slot.Actor = actor;
        slot.Payload = payload;
        slot.Name = name;
        slot.Node = node;
        slot.Kind = kind;
        if (--_untilHash == 0)
        {
            _untilHash = HashInterval;
            _hashes.Add(Hash);
        }
        Output?.Invoke(slot.ToRecord(Count));
    }

    void TurnPage()
    {
        _pageIndex = (_pageIndex + 1) % _pages.Length;
        _page = _pages[_pageIndex] ??= new Slot[PageRecords];
        _at = 0;
    }

    struct Slot
    {
        public long Ticks;
        public long Actor;
        public ulong Payload;
        public TraceName Name;
        public int Node;
        public TraceKind Kind;

        public readonly TraceRecord ToRecord(long index) => new(index, Ticks, Node, Actor, Kind, Name.Text, Payload);
    }
}

/// <summary>A message type name or event label, with its precomputed hash.</summary>
sealed class TraceName(string text)
{
    public string Text => text;

    public ulong Hash { get; } = Trace.Fnv(text);
}

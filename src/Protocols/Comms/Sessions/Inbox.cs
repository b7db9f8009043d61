using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>A reassembled message that waits for its reader.</summary>
/// <param name="Number">Strictly increasing.</param>
sealed record Delivery(long Number, byte Type, ReadOnlyMemory<byte> Data);

/// <summary>Reorders and reassembles fragments, and holds messages until the reader acknowledges them.</summary>
sealed class Inbox
{
    /// <summary>The send window: the most unacknowledged fragments.</summary>
    public const int EarlyMax = 64;

    const string EarlyPart = "early", BegunPart = "begun", WholePart = "in";

    readonly IParts _notes;
    readonly SortedDictionary<long, MessageFragment> _early = [];
    readonly Queue<Delivery> _whole = [];

    /// <summary>The partly reassembled message, if any.</summary>
    byte[]? _begun;

    public Inbox(IReadOnlyDictionary<string, byte[]> parts, IParts notes, long next)
    {
        (_notes, Next, _begun) = (notes, next, parts.GetValueOrDefault(BegunPart));
        foreach (var (number, value) in parts.Numbered(EarlyPart))
            _early[number] = MessageFragment.OfStored(value);
        foreach (var (number, value) in parts.Numbered(WholePart))
            _whole.Enqueue(new Delivery(number, value[0], value.AsMemory(1)));
        Bytes = _whole.Sum(static one => one.Data.Length);
    }

    /// <summary>All fragments before this number have arrived.</summary>
    public long Next { get; private set; }

    public int Count => _whole.Count;

    public int Bytes { get; private set; }

    public Delivery? First => _whole.TryPeek(out var first) ? first : null;

    /// <summary>Ignores malformed and duplicate fragments.</summary>
    public void Add(Plaintext plain)
    {
        var reader = new CanonicalReader(plain.Data);
        var (number, open) = (MessageFragment.ReadNumber(ref reader), reader.U8());
        var piece = MessageFragment.Read(plain.Type, ref reader);
        if (!reader.Complete || open >= EarlyMax || number < Next)
            return;
        if (number - open > Next)
            JumpTo(number - open);
        _early[number] = piece;
        if (number > Next)
            _notes.Put(PartNames.Of(EarlyPart, number), piece.ToStored());
        for (; _early.Remove(Next, out var next); Next++)
        {
            _notes.Erase(PartNames.Of(EarlyPart, Next));
            Join(next);
        }
    }

    public void Take(long number)
    {
        if (First?.Number != number)
            return;
        Bytes -= _whole.Dequeue().Data.Length;
        _notes.Erase(PartNames.Of(WholePart, number));
    }

    /// <summary>Skips ahead, because the sender no longer has anything before this number.</summary>
    void JumpTo(long next)
    {
        foreach (var number in _early.Keys.Where(number => number < next).ToList())
        {
            _early.Remove(number);
            _notes.Erase(PartNames.Of(EarlyPart, number));
        }
        (Next, _begun) = (next, null);
        _notes.Erase(BegunPart);
    }

    void Join(MessageFragment piece)
    {
        var data = piece.IsFirst ? piece.Data
            : _begun?.Length + piece.Data.Length <= Session.MessageBytesMax ? [.. _begun!, .. piece.Data]
            : null;
        _begun = piece.IsLast ? null : data;
        if (_begun is not null)
        {
            _notes.Put(BegunPart, _begun);
            return;
        }
        _notes.Erase(BegunPart);
        if (data is null || piece.Type == MessageFragment.Pong)
            return;
        _whole.Enqueue(new Delivery(Next, piece.Type, data));
        Bytes += data.Length;
        _notes.Put(PartNames.Of(WholePart, Next), [piece.Type, .. data]);
    }
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>The fragments that the peer has not acknowledged.</summary>
sealed class Outbox
{
    const string Part = "out";

    readonly IParts _notes;
    readonly List<MessageFragment> _pieces = [];

    /// <param name="first">The stored value of <see cref="First"/>.</param>
    public Outbox(IReadOnlyDictionary<string, byte[]> parts, IParts notes, long first, Instant now)
    {
        _notes = notes;
        _pieces.AddRange(parts.Numbered(Part).Select(static part => MessageFragment.OfStored(part.Value)));
        Bytes = _pieces.Sum(static piece => piece.Data.Length);
        // Clock ticks outpace any sender. Numbers therefore keep increasing after state is lost or restored, and the
        // peer never mistakes a new fragment for a duplicate.
        First = _pieces.Count > 0 ? first : Math.Max(first, now.Ticks);
    }

    /// <summary>The number of the oldest fragment.</summary>
    public long First { get; private set; }

    public int Count => _pieces.Count;

    public int Bytes { get; private set; }

    public MessageFragment this[int index] => _pieces[index];

    public void Add(byte type, ReadOnlySpan<byte> data, int pieceBytes)
    {
        for (var at = 0; at == 0 || at < data.Length; at += pieceBytes)
        {
            var end = Math.Min(at + pieceBytes, data.Length);
            Add(new MessageFragment(type, at == 0, end == data.Length, data[at..end].ToArray()));
        }
    }

    /// <summary>Erases the oldest fragments.</summary>
    public void Drop(int count)
    {
        for (var i = 0; i < count; i++)
        {
            Bytes -= _pieces[i].Data.Length;
            _notes.Erase(PartNames.Of(Part, First++));
        }
        _pieces.RemoveRange(0, count);
    }

    public void Renumber(long first)
    {
        MessageFragment[] pieces = [.. _pieces];
        Drop(Count);
        First = first;
        Array.ForEach(pieces, Add);
    }

    void Add(MessageFragment piece)
    {
        _notes.Put(PartNames.Of(Part, First + Count), piece.ToStored());
        _pieces.Add(piece);
        Bytes += piece.Data.Length;
    }
}

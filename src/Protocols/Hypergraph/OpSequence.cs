using System.Buffers;
using System.Collections;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Hypergraph;

/// <summary>An immutable list of encoded ops that are decoded lazily. There may be millions, and objects would take
/// several times the memory.</summary>
sealed class OpSequence : IReadOnlyCollection<Op>
{
    readonly ReadOnlyMemory<byte> _bytes;

    OpSequence(ReadOnlyMemory<byte> bytes, int count) => (_bytes, Count) = (bytes, count);

    public int Count { get; }

    public int Length => _bytes.Length;

    /// <summary>Without signatures: the batches that they came in were signed.</summary>
    internal ReadOnlySpan<byte> Bytes => _bytes.Span;

    public static OpSequence Of(IEnumerable<Op> ops)
    {
        var (output, count) = (new ArrayBufferWriter<byte>(), 0);
        foreach (var op in ops)
        {
            count++;
            var writer = new CanonicalWriter(output);
            writer.B32(op.Author);
            op.WriteCovered(ref writer);
        }
        return new OpSequence(output.WrittenMemory, count);
    }

    /// <summary>Validates every op and wraps the bytes.</summary>
    /// <returns>Null unless they hold exactly <paramref name="count"/> ops.</returns>
    internal static OpSequence? Read(ReadOnlyMemory<byte> bytes, int count)
    {
        var reader = new CanonicalReader(bytes.Span);
        for (var i = 0; i < count && !reader.Failed; i++)
            ReadOne(ref reader);
        return reader.Complete ? new OpSequence(bytes, count) : null;
    }

    public IEnumerator<Op> GetEnumerator()
    {
        for (var at = 0; at < _bytes.Length;)
            yield return Next(ref at);
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    Op Next(ref int at)
    {
        var reader = new CanonicalReader(_bytes.Span[at..]);
        var op = ReadOne(ref reader);
        at = _bytes.Length - reader.Remaining;
        return op;
    }

    static Op ReadOne(ref CanonicalReader reader)
    {
        var author = reader.B32();
        return Op.ReadCovered(ref reader, author);
    }
}

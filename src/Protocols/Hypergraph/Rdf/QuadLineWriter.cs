using System.Buffers;

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Writes valid statements for <see cref="QuadLineReader"/>, without making an object for a term.</summary>
static class QuadLineWriter
{
    const int ChunkBytes = 64 << 10;

    /// <summary>The text in chunks of whole lines. Each chunk is valid until the next is requested.</summary>
    /// <exception cref="GraphException">A term is not Unicode, or a line is too long.</exception>
    public static IEnumerable<ReadOnlyMemory<byte>> Chunks(QuadSet quads, int lineBytesMax = int.MaxValue)
    {
        var (store, lines) = (quads.Store, new ArrayBufferWriter<byte>());
        foreach (var quad in store.Rows.All())
        {
            var start = lines.WrittenCount;
            for (var place = 0; place < (quad.Graph == TermTable.DefaultGraph ? 3 : 4); place++)
            {
                Write(store.Terms, quad[place], lines);
                lines.Write(" "u8);
            }
            lines.Write(".\n"u8);
            if (lines.WrittenCount - start > lineBytesMax)
            {
                throw new GraphException(GraphFault.TooLarge,
                    $"a statement has {lines.WrittenCount - start} bytes as N-Quads; the limit is {lineBytesMax}",
                    "split its text");
            }
            if (lines.WrittenCount < ChunkBytes)
                continue;
            yield return lines.WrittenMemory;
            lines.ResetWrittenCount();
        }
        yield return lines.WrittenMemory;
    }

    static void Write(TermTable terms, int number, ArrayBufferWriter<byte> lines)
    {
        var key = terms.KeyOf(number);
        if (key.Text is [TermKey.NotUnicode, ..])
            throw new GraphException(GraphFault.Syntax, "a term has half of a surrogate pair, which is not Unicode");
        switch (key.Head)
        {
            case TermKey.Iri:
                lines.Write("<"u8);
                lines.Write(key.Text);
                lines.Write(">"u8);
                break;
            case TermKey.Blank:
                lines.Write("_:"u8);
                lines.Write(BlankLabels.FromOwn(key.Text));
                break;
            case TermKey.Language:
                lines.Write(key.Text);
                break;
            default:
                WriteQuoted(key.Text, lines);
                if (key.Head == TermKey.PlainLiteral)
                    break;
                lines.Write(terms.KeyOf(key.Head).Head == TermKey.Language ? "@"u8 : "^^"u8);
                Write(terms, key.Head, lines);
                break;
        }
    }

    static void WriteQuoted(ReadOnlySpan<byte> text, ArrayBufferWriter<byte> lines)
    {
        lines.Write("\""u8);
        while (text.IndexOfAny("\"\\\n\r"u8) is >= 0 and var at)
        {
            lines.Write(text[..at]);
            var letter = text[at] switch { (byte)'\n' => (byte)'n', (byte)'\r' => (byte)'r', var same => same };
            lines.Write([(byte)'\\', letter]);
            text = text[(at + 1)..];
        }
        lines.Write(text);
        lines.Write("\""u8);
    }
}

using System.Buffers.Binary;
using QuilActors.Crypto.Oblivious;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>The table metadata that a client needs before downloading.</summary>
/// <param name="Layout">Its shape.</param>
/// <param name="PublicKey">The VOPRF's public key.</param>
/// <param name="Digest">The digest of the download: the hint, or the whole table.</param>
/// <param name="ColumnDigests">These distinguish a wrong answer from a missing key.</param>
sealed record Manifest(TableLayout Layout, byte[] PublicKey, Bytes32 Digest, Bytes32[] ColumnDigests)
{
    static readonly TaggedHash Content = new("qa/oq/content");

    public static Bytes32 DigestOf(ReadOnlySpan<byte> bytes) => Content.Of(bytes);

    public static Manifest Read(ref CanonicalReader reader)
    {
        var layout = TableLayout.Read(ref reader);
        var manifest = new Manifest(layout, reader.Raw(Voprf.ElementBytes).ToArray(), reader.B32(),
            reader.List(layout.Columns, Bytes32.Length, static (ref r) => r.B32()));
        if (manifest.ColumnDigests.Length != layout.Columns || !Voprf.IsElement(manifest.PublicKey))
            reader.Fail();
        return manifest;
    }

    public void Write(CanonicalWriter writer)
    {
        Layout.Write(writer);
        writer.Raw(PublicKey);
        writer.B32(Digest);
        writer.Count(ColumnDigests.Length);
        foreach (var digest in ColumnDigests)
            writer.B32(digest);
    }
}

/// <summary>The server's immutable table of records encrypted under a VOPRF key.</summary>
sealed class KeyedTable(Manifest manifest, byte[] key, byte[] matrix, byte[] download)
{
    const int RecordsPerStep = 256;
    const int HintColumnsPerStep = 16;

    public Manifest Manifest => manifest;

    public TableLayout Layout => manifest.Layout;

    public byte[] Download => download;

    /// <summary>Builds in short steps, so that requests are served in between. Yields null until the last.</summary>
    public static IEnumerable<KeyedTable?> Build(
        TableLayout layout, IReadOnlyList<KeyedRecord> records, byte[] key, Entropy entropy)
    {
        var byColumn = records.ToLookup(record => layout.ColumnOf(record.Key));
        var (matrix, digests) = (new byte[layout.MatrixBytes], new Bytes32[layout.Columns]);
        var (filler, slots, done) = (new Aes128(entropy(Aes128.BlockBytes)), new byte[layout.Rows], 0);
        var band = new byte[TableLayout.ColumnStep * layout.Rows];
        for (var number = 0; number < layout.Columns; number++)
        {
            filler.Stream((ulong)number << 32, slots.AsSpan());
            var used = 0;
            foreach (var record in byColumn[number])
            {
                Slots.Seal(layout.Id, Voprf.Evaluate(key, Slots.InputOf(record.Key)), record.Bytes, slots.AsSpan(used));
                used += Slots.CountFor(record.Bytes.Length) * Slots.SlotBytes;
                if (++done % RecordsPerStep == 0)
                    yield return null;
            }
            var place = number % TableLayout.ColumnStep;
            var column = band.AsSpan(place * layout.Rows, layout.Rows);
            SortByTag(slots, column);
            digests[number] = Manifest.DigestOf(column);
            if (place == TableLayout.ColumnStep - 1)
                Transpose(band, matrix.AsSpan(number - place), layout.Rows, layout.Columns);
        }
        var download = layout.IsScanned ? new byte[layout.HintBytes] : matrix;
        for (var first = 0; layout.IsScanned && first < SimplePir.Dimension; first += HintColumnsPerStep)
        {
            layout.Pir().FillHint(matrix, first, HintColumnsPerStep, download);
            yield return null;
        }
        yield return new KeyedTable(
            new Manifest(layout, Ristretto255.MultiplyBase(key), Manifest.DigestOf(download), digests), key, matrix,
            download);
    }

    /// <summary>Maps blinded point || query to evaluated point || proof || answer; null if malformed.</summary>
    public byte[]? Answer(ReadOnlySpan<byte> lookup, Entropy entropy)
    {
        if (lookup.Length != Voprf.ElementBytes + Layout.QueryBytes || !Voprf.IsElement(lookup[..Voprf.ElementBytes]))
            return null;
        var (evaluated, proof)
            = Voprf.BlindEvaluate(key, [lookup[..Voprf.ElementBytes].ToArray()], Voprf.RandomScalar(entropy));
        var answer = Layout.IsScanned ? Layout.Pir().Answer(matrix, lookup[Voprf.ElementBytes..]) : [];
        return [.. evaluated[0], .. proof, .. answer];
    }

    // After sorting, a slot's position does not reveal how many others are in use.
    static void SortByTag(byte[] slots, Span<byte> column)
    {
        foreach (var slot in Enumerable.Range(0, slots.Length / Slots.SlotBytes)
            .OrderBy(slot => BinaryPrimitives.ReadUInt64BigEndian(slots.AsSpan(slot * Slots.SlotBytes))))
        {
            slots.AsSpan(slot * Slots.SlotBytes, Slots.SlotBytes).CopyTo(column);
            column = column[Slots.SlotBytes..];
        }
    }

    // Transposing 64 columns at once fills one cache line in each row.
    public static void Transpose(byte[] band, Span<byte> matrix, int rows, int columns)
    {
        for (var row = 0; row < rows; row++)
            for (var column = 0; column < TableLayout.ColumnStep; column++)
                matrix[row * columns + column] = band[column * rows + row];
    }
}

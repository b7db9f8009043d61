using QuilActors.Crypto.Oblivious;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Oblivious;

/// <summary>A key and its value. In a stash, an empty value marks a deletion.</summary>
public readonly record struct KeyedRecord(ulong Key, byte[] Bytes);

/// <summary>The public shape of a keyed table: a matrix of bytes whose columns are slots.</summary>
/// <param name="Id">Random for each table; it determines the column of a key.</param>
/// <param name="Columns">A multiple of 64.</param>
/// <param name="Capacity">Slots per column: as many as the fullest column needs.</param>
/// <param name="IsScanned">Clients fetch a hint and then columns by SimplePIR, not the whole table.</param>
sealed record TableLayout(Bytes32 Id, int Columns, int Capacity, bool IsScanned)
{
    public const int ColumnStep = 64;

    const int ColumnsMax = 1 << 16;
    const int DownloadBytesMax = 256 << 20;

    static readonly TaggedHash Place = new("qa/oq/column");
    static readonly TaggedHash Seed = new("qa/oq/lattice");

    public int Rows => Capacity * Slots.SlotBytes;

    public long MatrixBytes => (long)Rows * Columns;

    public long HintBytes => IsScanned ? (long)Rows * SimplePir.Dimension * sizeof(uint) : 0;

    public long DownloadBytes => IsScanned ? HintBytes : MatrixBytes;

    public int QueryBytes => IsScanned ? Columns * sizeof(uint) : 0;

    public int AnswerBytes => IsScanned ? Rows * sizeof(uint) : 0;

    public static TableLayout For(Bytes32 id, IReadOnlyList<KeyedRecord> records, int wholeSlotsMax)
    {
        var slots = records.Sum(static record => Slots.CountFor(record.Bytes.Length));
        var isScanned = slots > wholeSlotsMax;
        // About square, with a third of the slots free: query and answer together are shortest then.
        var side = isScanned ? (int)Math.Sqrt(1.5 * slots * Slots.SlotBytes) : 0;
        var layout = new TableLayout(id, (side / ColumnStep + 1) * ColumnStep, 0, isScanned);
        var loads = new int[layout.Columns];
        foreach (var record in records)
            loads[layout.ColumnOf(record.Key)] += Slots.CountFor(record.Bytes.Length);
        return layout with { Capacity = Math.Max(1, loads.Max()) };
    }

    public static TableLayout Read(ref CanonicalReader reader)
    {
        var layout = new TableLayout(reader.B32(), reader.U16() * ColumnStep, reader.U16(), reader.Flag());
        if (layout is { Columns: > 0 and <= ColumnsMax, Capacity: > 0, DownloadBytes: <= DownloadBytesMax })
            return layout;
        reader.Fail();
        return layout with { Columns = 0, Capacity = 0 };
    }

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Id);
        writer.U16(checked((ushort)(Columns / ColumnStep)));
        writer.U16(checked((ushort)Capacity));
        writer.Flag(IsScanned);
    }

    public int ColumnOf(ulong key) => (int)(Place.Of([.. Id.ToArray(), .. Slots.InputOf(key)]).Prefix % (uint)Columns);

    public SimplePir Pir() => new(Seed.Of(Id.ToArray()).ToArray().AsSpan(0, Aes128.BlockBytes), Rows, Columns);

    public byte[] ColumnIn(ReadOnlySpan<byte> matrix, ulong key)
    {
        var (column, number) = (new byte[Rows], ColumnOf(key));
        for (var row = 0; row < column.Length; row++)
            column[row] = matrix[row * Columns + number];
        return column;
    }
}

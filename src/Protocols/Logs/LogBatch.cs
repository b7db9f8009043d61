using System.IO.Compression;
using System.Text;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Logs;

/// <summary>The last three need <c>ChainLevel.Defaults</c>.</summary>
enum SeriesKind : byte { Lines, Samples, Requests, Problems, RequestSummaries }

/// <summary>Names what one member has recorded of one app.</summary>
/// <param name="App">Its serial, or <see cref="Node"/>.</param>
readonly record struct SeriesId(Bytes32 Author, long App, SeriesKind Kind)
{
    /// <summary>Stands for the member's own warnings.</summary>
    public const long Node = 0;

    public static SeriesKind KindOf(LogPart part) => part switch
    {
        LogPart.Requests => SeriesKind.Requests,
        LogPart.Problems => SeriesKind.Problems,
        _ => SeriesKind.Lines,
    };
}

/// <summary>A row of a stored log: the lines of one flush, one sample, or one summary of requests.</summary>
/// <param name="Node">The author's name, which outlasts its membership.</param>
/// <param name="Sequence">That of its last entry. It rises within a series, also across restarts.</param>
/// <param name="Time">That of its last entry, in milliseconds since 1970.</param>
sealed record LogBatch(SeriesId Series, string Node, long Sequence, long Time, byte[] Payload) : ICanonical<LogBatch>
{
    public const string Manifest = "logs.batch/1";

    /// <summary>About what the header, the encryption and the journal add.</summary>
    const int OverheadBytes = 256;

    const int NameBytesMax = 256, PlainBytesMax = 8 << 20, Quality = 2, WindowBits = 18;

    /// <summary>The size of all earlier rows of its stream, so that no size needs a scan.</summary>
    public long Offset { get; init; }

    public int Bytes => OverheadBytes + Payload.Length;

    public static LogBatch Of(SeriesId series, string node, IReadOnlyList<AppLogEntry> entries)
    {
        var plain = Fields.Join(writer =>
        {
            writer.Count(entries.Count);
            foreach (var entry in entries)
                WriteEntry(writer, entry);
        });
        return new(series, node, entries[^1].Sequence, entries[^1].Time, Compress(plain));
    }

    public static byte[] PayloadOf(RequestSummary summary) => Compress(Canonical.ToArray(summary));

    /// <returns>Null if the payload is damaged.</returns>
    public static RequestSummary? SummaryIn(byte[] payload)
        => Canonical.TryRead<RequestSummary>(Decompress(payload), out var summary) ? summary : null;

    public static LogBatch Read(ref CanonicalReader reader) => new(
        new(reader.B32(), reader.I64(), (SeriesKind)reader.U8()), reader.Text(NameBytesMax), reader.I64(), reader.I64(),
        reader.Bytes(PlainBytesMax).ToArray())
    { Offset = reader.I64() };

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Series.Author);
        writer.I64(Series.App);
        writer.U8((byte)Series.Kind);
        writer.Text(Node);
        writer.I64(Sequence);
        writer.I64(Time);
        writer.Bytes(Payload);
        writer.I64(Offset);
    }

    /// <summary>Empty if the payload is damaged.</summary>
    public AppLogEntry[] Entries()
    {
        var reader = new CanonicalReader(Decompress(Payload));
        var entries = reader.List(PlainBytesMax, 2 * sizeof(long), ReadEntry);
        return reader.Complete ? entries : [];
    }

    static byte[] Compress(byte[] plain)
    {
        var packed = new byte[BrotliEncoder.GetMaxCompressedLength(plain.Length)];
        BrotliEncoder.TryCompress(plain, packed, out var length, Quality, WindowBits);
        return Fields.Join(writer =>
        {
            writer.Count(plain.Length);
            writer.Raw(packed.AsSpan(0, length));
        });
    }

    /// <returns>Empty if the payload is damaged.</returns>
    static byte[] Decompress(byte[] payload)
    {
        var packed = new CanonicalReader(payload);
        var plain = new byte[Math.Min(packed.U32(), PlainBytesMax)];
        return BrotliDecoder.TryDecompress(packed.Raw(packed.Remaining), plain, out _) ? plain : [];
    }

    static void WriteEntry(CanonicalWriter writer, AppLogEntry entry)
    {
        writer.I64(entry.Sequence);
        writer.I64(entry.Time);
        writer.Text(entry.CallId);
        writer.U32((uint)entry.Version);
        writer.Text(entry.Text);
        writer.Flag(entry.Summary is not null);
        if (entry.Summary is not { } call)
            return;
        writer.Text(call.Label);
        writer.Text($"{call.Outcome}");
        writer.Text(call.Detail);
        writer.I64(call.Duration.Ticks);
        writer.I64(call.Fuel);
        writer.I64(call.MemoryBytes);
        writer.U16((ushort)(call.Status ?? 0));
    }

    static AppLogEntry ReadEntry(ref CanonicalReader reader) => new(reader.I64(), reader.I64(), Text(ref reader),
        (int)reader.U32(), Text(ref reader), reader.Flag() ? ReadSummary(ref reader) : null);

    static CallSummary ReadSummary(ref CanonicalReader reader) => new(
        Text(ref reader), Enum.TryParse(Text(ref reader), out CallOutcome outcome) ? outcome : CallOutcome.Exception,
        Text(ref reader), new(reader.I64()), reader.I64(), reader.I64(),
        reader.U16() is > 0 and var sent ? sent : null);

    static string Text(ref CanonicalReader reader) => Encoding.UTF8.GetString(reader.Bytes(PlainBytesMax));
}

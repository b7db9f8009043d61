using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Audit;

/// <summary>The end of a batch in a log. The default value is the start of the log.</summary>
/// <param name="Batch">The batch's sequence number in the journal.</param>
/// <param name="Hash">Covers this batch and all earlier ones.</param>
/// <param name="Records">The total so far, as is <paramref name="Bytes"/>.</param>
/// <param name="Time">The latest time of any record so far.</param>
readonly record struct AuditPosition(long Batch, Bytes32 Hash, long Records, long Bytes, Instant Time)
{
    public static AuditPosition Read(ref CanonicalReader reader)
        => new(reader.I64(), reader.B32(), reader.I64(), reader.I64(), new Instant(reader.I64()));

    public void Write(CanonicalWriter writer)
    {
        writer.I64(Batch);
        writer.B32(Hash);
        writer.I64(Records);
        writer.I64(Bytes);
        writer.I64(Time.Ticks);
    }
}

/// <summary>Records that were written together: one link of a log's hash chain.</summary>
sealed record AuditBatch(AuditPosition Start, IReadOnlyList<AuditRecord> Records) : ICanonical<AuditBatch>
{
    public const int RecordsMax = 128;

    const int TextBytesMax = 8 << 10;

    public static AuditBatch Read(ref CanonicalReader reader)
        => new(AuditPosition.Read(ref reader), reader.List(RecordsMax, 1, ReadRecord));

    public void Write(CanonicalWriter writer)
    {
        Start.Write(writer);
        writer.Count(Records.Count);
        foreach (var one in Records)
        {
            foreach (var text in (ReadOnlySpan<string>)[one.Kind, one.Principal, one.Action, one.Resource, one.Result,
                one.Source, one.AccessKeyId, one.RequestId])
                writer.Text(text);
            writer.I64(one.Time.Ticks);
            writer.I64(one.Count);
        }
    }

    static AuditRecord ReadRecord(ref CanonicalReader reader)
        => new(Text(ref reader), Text(ref reader), Text(ref reader), Text(ref reader), Text(ref reader))
        {
            Source = Text(ref reader),
            AccessKeyId = Text(ref reader),
            RequestId = Text(ref reader),
            Time = new Instant(reader.I64()),
            Count = reader.I64(),
        };

    static string Text(ref CanonicalReader reader) => reader.Text(TextBytesMax);
}

/// <summary>The event of an audit log: an encrypted <see cref="AuditBatch"/>.</summary>
sealed record SealedAuditBatch(byte[] Box) : ICanonical<SealedAuditBatch>
{
    public const string Manifest = "qa.audit.batch/1";

    public static SealedAuditBatch Read(ref CanonicalReader reader) => new(reader.Raw(reader.Remaining).ToArray());

    public void Write(CanonicalWriter writer) => writer.Raw(Box);
}

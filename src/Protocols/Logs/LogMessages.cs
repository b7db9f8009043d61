using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Logs;

/// <summary>A member's request about the logs that another one stores.</summary>
[JsonDerivedType(typeof(Copy), "copy")]
[JsonDerivedType(typeof(Find), "find")]
[JsonDerivedType(typeof(ReadLines), "lines")]
[JsonDerivedType(typeof(ReadSamples), "samples")]
[JsonDerivedType(typeof(ReadSummaries), "summaries")]
abstract record ArchiveRequest
{
    /// <summary>Appends to the copies of the sender's series. Answer: the ranges of all those copies.</summary>
    public sealed record Copy(LogAppend[] Appends) : ArchiveRequest;

    /// <summary>Answer: the ranges that the receiver has of an app.</summary>
    public sealed record Find(long App, SeriesKind Kind) : ArchiveRequest;

    public sealed record ReadLines(SeriesId Series, AppLogQuery Query, long? Position) : ArchiveRequest;

    public sealed record ReadSamples(SeriesId Series, long Since) : ArchiveRequest;

    /// <summary>Answer: the sum of each period that has requests, so that a week fits into a message.</summary>
    public sealed record ReadSummaries(SeriesId Series, MetricPeriods Periods) : ArchiveRequest;
}

/// <param name="After">Where the sender believes the copy to end. Otherwise the batches would leave a gap.</param>
sealed record LogAppend(SeriesId Series, long After, LogBatch[] Batches);

/// <summary>How much a member has of a series.</summary>
/// <param name="Node">The author's name.</param>
/// <param name="Last">The sequence number of its last batch.</param>
sealed record SeriesRange(SeriesId Series, string Node, long Bytes, long Last);

/// <param name="Summaries">See <see cref="LogBatch.SummaryIn"/>.</param>
sealed record ArchiveResponse(
    SeriesRange[]? Ranges = null, AppLogSlice? Lines = null, AppSample[]? Samples = null, byte[][]? Summaries = null);

[JsonSourceGenerationOptions(
    IgnoreReadOnlyProperties = true, UseStringEnumConverter = true, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true, GenerationMode = JsonSourceGenerationMode.Metadata,
    Converters = [typeof(HexConverter)])]
[JsonSerializable(typeof(ArchiveRequest))]
[JsonSerializable(typeof(ArchiveResponse))]
sealed partial class LogPeerJson : JsonSerializerContext;

using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Leases;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Graphs;

/// <summary>The state of the <see cref="GraphLog"/>. Property names are a stored format.</summary>
/// <param name="Version">The number of committed transactions.</param>
/// <param name="Applied">A majority of each shard holds the transactions up to here: all, or all but the last.</param>
/// <param name="After">The lease holder applies the last transaction with timestamps above this.</param>
/// <param name="Limit">No write of any transaction has a higher timestamp.</param>
/// <param name="Lease">The right to commit and to apply. Its owner keeps it after expiry until another takes it.
/// </param>
sealed record GraphHead(long Version, long Applied, ulong After, ulong Limit, LeaseGrant? Lease)
{
    public static GraphHead Empty { get; } = new(0, 0, 0, 0, null);

    public bool IsPending => Applied < Version;
}

/// <summary>The input of every call to the <see cref="GraphLogService"/>.</summary>
/// <param name="Owner">Unique for each update request.</param>
/// <param name="Seconds">How long the lease lasts after the call; 0 releases it.</param>
sealed record GraphLogRequest(string Owner, long Seconds)
{
    /// <summary>The caller's estimate of the shards' hybrid clocks. A wrong one costs time, but no correctness.
    /// </summary>
    public ulong Hlc { get; init; }

    /// <summary>The version that the transaction read.</summary>
    public long Version { get; init; }

    public int PartNumber { get; init; }

    public byte[]? Part { get; init; }
}

/// <summary>The redo log of graph transactions, as rows of the service table. A transaction is committed when its write
/// set is here, and is applied to the shards afterwards.</summary>
static class GraphLog
{
    public const string Prefix = "graph/", HeadKey = Prefix + "head", Entries = Prefix + "log/";

    const string MarkerType = Names.Prefix + "TransactionLog";

    /// <summary>A vertex that a majority stores before the first commit. Until then, readers need no table.</summary>
    public static AtomContent Marker(Bytes32 app)
        => AtomContent.ChosenVertex(app, Names.TypeId(MarkerType), 0, MarkerType, Array.Empty<byte>());

    public static GraphHead Head(Rows rows) => rows[HeadKey] is { } value
        ? JsonSerializer.Deserialize(value, GraphLogJson.Default.GraphHead)!
        : GraphHead.Empty;

    public static string EntryOf(long version) => $"{Entries}{TableTransaction.Sorted(version)}/";

    public static long VersionOf(Row part) => TableTransaction.NumberAt(part.Key, Entries.Length);

    /// <summary>The parts of the committed transactions after a version; null if some have been trimmed.</summary>
    public static List<byte[]>? Since(Rows rows, long version)
    {
        var last = Head(rows).Version;
        if (version > last || (version < last && rows.CountUnder(EntryOf(version + 1)) == 0))
            return null;
        return [.. rows.Under(Entries, TableTransaction.Sorted(version + 1))
            .TakeWhile(row => VersionOf(row) <= last).Select(static row => row.Value!)];
    }
}

[JsonSourceGenerationOptions(
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault, IgnoreReadOnlyProperties = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(GraphHead))]
[JsonSerializable(typeof(GraphLogRequest))]
sealed partial class GraphLogJson : JsonSerializerContext;

using System.Text.Json.Serialization;

namespace QuilActors.Protocols.Admin;

/// <summary>Body of <c>POST /api/v1/storage/check</c>: which objects to verify, and where to go on.</summary>
/// <param name="File">Address of a version whose first blocks were checked already.</param>
/// <param name="Block">The next block of that version.</param>
sealed record CheckRequest(
    string Bucket, string? Prefix = null, string? AfterKey = null, string? AfterVersion = null, string? File = null,
    uint Block = 0);

/// <param name="Objects">Versions whose last block is on this page.</param>
/// <param name="Next">The request for the next page; null after the last.</param>
sealed record CheckPage(int Objects, int Blocks, long Bytes, IReadOnlyList<DamageView> Items, CheckRequest? Next);

/// <summary>Blocks of one object version that were not intact.</summary>
/// <param name="Version">Null in a bucket that never kept versions.</param>
/// <param name="Blocks">Their numbers within the object.</param>
sealed record DamageView(string Bucket, string Key, string? Version, DamageState State, IReadOnlyList<uint> Blocks);

enum DamageState
{
    Repaired,

    /// <summary>Not repaired yet; another node may have a copy.</summary>
    Missing,
    Lost,
}

/// <summary>What <c>quil fs check</c> found on one node.</summary>
sealed record NodeCheckView(string Node, long Objects, long Blocks, long Bytes, IReadOnlyList<DamageView> Damaged);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, UseStringEnumConverter = true)]
[JsonSerializable(typeof(CheckPage))]
[JsonSerializable(typeof(NodeCheckView))]
sealed partial class CheckJson : JsonSerializerContext;

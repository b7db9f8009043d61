using System.Text.Json;

namespace QuilActors.Protocols.Ledger;

/// <summary>The published genesis frame of Quilibrium's 2.1 mainnet. It has no balances, and no QuilActors chain
/// continues from it.</summary>
/// <param name="Frame">Its number.</param>
/// <param name="TimestampMs">Since 1970-01-01 UTC.</param>
/// <param name="Difficulty">Squarings of its VDF proof.</param>
/// <param name="ArchivePeers">Their ids, in the order of the file.</param>
sealed record MainnetGenesis(ulong Frame, long TimestampMs, uint Difficulty, IReadOnlyList<string> ArchivePeers)
{
    /// <summary>The end of the year 9999.</summary>
    const long TimestampMax = 253_402_300_799_999;

    /// <summary>Null for a file of any other form.</summary>
    public static MainnetGenesis? TryRead(ReadOnlyMemory<byte> json)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            var root = document.RootElement;
            return Field(root, "frame_number", JsonValueKind.Number)?.TryGetUInt64(out var frame) == true
                && Field(root, "timestamp", JsonValueKind.Number)?.TryGetInt64(out var stamp) == true
                && stamp is >= 0 and <= TimestampMax
                && Field(root, "difficulty", JsonValueKind.Number)?.TryGetUInt32(out var difficulty) == true
                && Field(root, "archive_peers", JsonValueKind.Object) is { } peers
                ? new(frame, stamp, difficulty, [.. peers.EnumerateObject().Select(static peer => peer.Name)])
                : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // A property name that is not valid UTF-8 throws InvalidOperationException.
            return null;
        }
    }

    static JsonElement? Field(JsonElement of, string name, JsonValueKind kind)
        => of.ValueKind == JsonValueKind.Object && of.TryGetProperty(name, out var value) && value.ValueKind == kind
            ? value : null;
}

using System.Globalization;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Buckets;

/// <summary>The setting that makes a bucket the relay of private spaces. Only the relay may then change its objects.
/// </summary>
/// <param name="IsEnabled">A disabled relay keeps its spaces, and answers no request for them.</param>
/// <param name="IsOpen">Creating a space needs no grant.</param>
/// <param name="SpaceBytes">The size of a space, without its reserve.</param>
/// <param name="CreationsPerHour">How many spaces an address may create through one node without a grant.</param>
sealed record SpaceRelaySettings(bool IsEnabled, bool IsOpen, long SpaceBytes, int CreationsPerHour)
{
    public const long SpaceBytesDefault = 256 << 20, SpaceBytesMin = 1 << 20, SpaceBytesMax = 1L << 40;
    public const int CreationsDefault = 100, CreationsMax = 1_000_000;

    /// <summary>The settings that would keep, delete or re-encrypt the relay's objects, or report their changes.
    /// </summary>
    public static readonly IReadOnlyList<Bytes32> Excluded =
        [Vocabulary.Versioning, Vocabulary.Lifecycle, Vocabulary.Lock, Vocabulary.Encryption, Vocabulary.Events];

    /// <summary>An unreadable text still protects the bucket.</summary>
    public static SpaceRelaySettings Parse(string text)
        => text.Split(' ') is ["1", var state, var access, var size, var rate]
            && long.TryParse(size, CultureInfo.InvariantCulture, out var bytes)
            && int.TryParse(rate, CultureInfo.InvariantCulture, out var creations)
            ? new(state == "enabled", access == "open", bytes, creations)
            : new(IsEnabled: false, IsOpen: false, SpaceBytesDefault, CreationsDefault);

    public string ToText() => string.Create(CultureInfo.InvariantCulture,
        $"1 {(IsEnabled ? "enabled" : "disabled")} {(IsOpen ? "open" : "closed")} {SpaceBytes} {CreationsPerHour}");
}

using System.Globalization;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>The register that makes a File a version of its key. Each version is a separate atom, so concurrent writers
/// cannot overwrite each other. An unmarked File that the name vertex points to is the oldest version,
/// <c>null</c>.</summary>
/// <param name="Order">Milliseconds since 1970, and above that of each version that its writer knew.</param>
/// <param name="IsNull">It is the version <c>null</c>, valid only while the name vertex points to it.</param>
/// <param name="IsMarker">It is a delete marker.</param>
readonly record struct VersionMark(long Order, bool IsNull, bool IsMarker)
{
    public static VersionMark? Of(IReadOnlyDictionary<Bytes32, string> settings)
        => settings.Count > 0 ? Read(settings.GetValueOrDefault(Vocabulary.Version)) : null;

    public static VersionMark? Read(string? text) => text?.Split(' ') is [var first, ..] words
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var order) && order < 1L << 47
        ? new VersionMark(order, words.Contains("null"), words.Contains("marker")) : null;

    public string ToText()
        => Order.ToString(CultureInfo.InvariantCulture) + (IsNull ? " null" : "") + (IsMarker ? " marker" : "");
}

/// <summary>Version ids: 12 hex digits of the order and 16 of the File address. An id encodes its sort position, so a
/// listing can resume after a version that has since been deleted.</summary>
static class VersionIds
{
    public const string Null = "null";

    public static bool IsId(string text) => text == Null || PlaceOf(text) is not null;

    public static string Of(Bytes32 file, VersionMark? mark) => mark is { IsNull: false, Order: var order }
        ? string.Create(CultureInfo.InvariantCulture, $"{order:x12}{file.Prefix:x16}") : Null;

    internal static (long Order, ulong Tie)? PlaceOf(string id) => id.Length == 28 && id.All(char.IsAsciiHexDigitLower)
        ? (long.Parse(id.AsSpan(0, 12), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
            ulong.Parse(id.AsSpan(12), NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        : null;
}

/// <summary>A version among the others of its key.</summary>
/// <param name="File">The version's File.</param>
/// <param name="Newer">The number of newer versions; above 1,000, a lower bound.</param>
/// <param name="ReplacedMs">When the next newer version was written.</param>
/// <param name="IsOnly">The key has no other version.</param>
sealed record VersionRow(FileRow File, int Newer, long ReplacedMs, bool IsOnly)
{
    public bool IsLatest => Newer == 0;
}

/// <summary>A page of a listing of versions: keys in order, each from its newest version on.</summary>
sealed record VersionPage(
    IReadOnlyList<VersionRow> Versions, IReadOnlyList<string> Prefixes, bool IsTruncated, string NextKey,
    string NextVersion);

using System.Globalization;

namespace QuilActors.Protocols.Comms;

/// <summary>A key-value sink in which a protocol core records changes to its state. The owning actor makes them durable
/// before it performs the core's effects.</summary>
interface IParts
{
    void Put(string name, ReadOnlySpan<byte> value);

    void Erase(string name);
}

/// <summary>Names of numbered parts, which sort in numeric order.</summary>
static class PartNames
{
    public static string Of(string kind, long number) => $"{kind}/{number:x16}";

    public static IEnumerable<(long Number, byte[] Value)> Numbered(
        this IReadOnlyDictionary<string, byte[]> parts, string kind)
        => parts.Where(part => part.Key.StartsWith(kind + "/", StringComparison.Ordinal))
            .Select(part => (
                long.Parse(part.Key.AsSpan(kind.Length + 1), NumberStyles.HexNumber, CultureInfo.InvariantCulture),
                part.Value))
            .OrderBy(static part => part.Item1);
}

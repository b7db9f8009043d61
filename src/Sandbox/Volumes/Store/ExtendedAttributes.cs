namespace QuilActors.Sandbox.Volumes;

/// <summary>The <c>user.*</c> attributes of an inode, packed into one of <see cref="ByteNames"/>: the lengths of a name
/// and its value, in one and two bytes, and then both. Other namespaces would carry rights.</summary>
static class ExtendedAttributes
{
    public const int BytesMax = ushort.MaxValue;

    const string Prefix = "user.";
    const int HeadBytes = 3;

    public static bool IsKept(string name) => name.StartsWith(Prefix, StringComparison.Ordinal)
        && name.Length > Prefix.Length && name.Length <= ByteNames.NameBytesMax && !name.Contains('\0');

    /// <exception cref="InvalidDataException">The text is malformed.</exception>
    public static SortedDictionary<string, string> Unpack(ReadOnlySpan<char> packed)
    {
        var all = new SortedDictionary<string, string>(StringComparer.Ordinal);
        while (!packed.IsEmpty)
        {
            var start = HeadBytes + packed[0];
            var end = packed is [_, var high, var low, ..] ? start + (high << 8) + low : start;
            if (end > packed.Length)
                throw RecordReader.Malformed();
            all[packed[HeadBytes..start].ToString()] = packed[start..end].ToString();
            packed = packed[end..];
        }
        return all;
    }

    /// <returns>Null if they are too large.</returns>
    public static string? Pack(SortedDictionary<string, string> all)
        => all.Sum(one => HeadBytes + one.Key.Length + one.Value.Length) > BytesMax ? null : string.Concat(
            from one in all
            let length = one.Value.Length
            select $"{(char)one.Key.Length}{(char)(length >> 8)}{(char)(length & 0xFF)}{one.Key}{one.Value}");
}

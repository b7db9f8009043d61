using System.Globalization;

namespace QuilActors.Gateways.S3;

/// <summary>A range of a representation.</summary>
readonly record struct ByteRange(ulong Start, ulong Length)
{
    const string Unit = "bytes=";

    /// <summary>Null means the whole object: the header is missing, malformed or has several ranges. Length 0 means
    /// that the range is unsatisfiable.</summary>
    public static ByteRange? Read(string header, ulong size)
    {
        if (!header.StartsWith(Unit, StringComparison.OrdinalIgnoreCase))
            return null;
        var parts = header[Unit.Length..].Split('-');
        if (parts.Length != 2 || header.Contains(',', StringComparison.Ordinal))
            return null;
        var (from, to) = (parts[0].Trim(), parts[1].Trim());
        if (from.Length == 0)
        {
            if (!TryNumber(to, out var last))
                return null;
            last = Math.Min(last, size);
            return new ByteRange(size - last, last);
        }
        if (!TryNumber(from, out var start))
            return null;
        var end = size;
        if (to.Length > 0)
        {
            if (!TryNumber(to, out var inclusive) || inclusive < start)
                return null;
            end = inclusive >= size ? size : inclusive + 1;
        }
        return start >= size ? new ByteRange(0, 0) : new ByteRange(start, end - start);
    }

    /// <summary>First and last byte of <c>bytes=first-last</c>; null for anything else.</summary>
    public static (ulong First, ulong Last)? ReadExact(string header)
        => header.StartsWith(Unit, StringComparison.OrdinalIgnoreCase) && header[Unit.Length..].Split('-') is
            [var from, var to] && TryNumber(from, out var first) && TryNumber(to, out var last) && first <= last
            ? (first, last)
            : null;

    static bool TryNumber(string text, out ulong value)
        => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value);
}

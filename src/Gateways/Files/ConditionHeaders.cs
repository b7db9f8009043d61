using System.Globalization;
using Microsoft.Net.Http.Headers;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Files;

/// <summary>Parses the preconditions of a write or delete (RFC 9110 section 13.1).</summary>
static class ConditionHeaders
{
    const string SizeHeader = "x-amz-if-match-size";
    const string TimeHeader = "x-amz-if-match-last-modified-time";

    /// <exception cref="BadHttpRequestException">A size or time cannot be read: the change must not happen then.
    /// </exception>
    public static ObjectCondition Read(IHeaderDictionary headers) => new()
    {
        Match = headers.IfMatch.Count == 0 ? [] : Tags(headers.IfMatch.ToString()),
        NoneMatch = headers.IfNoneMatch.Count == 0 ? [] : [.. Tags(headers.IfNoneMatch.ToString()).Select(Strong)],
        Size = headers[SizeHeader] is [{ } size] ? ReadSize(size) : null,
        Modified = headers[TimeHeader] is [{ } modified] ? ReadTime(modified) : null,
        UnmodifiedSince = headers.IfMatch.Count == 0 && TryReadTime(headers.IfUnmodifiedSince.ToString(), out var since)
            ? since
            : null,
    };

    /// <summary>The entity tags of a header, without quotes. A weak tag keeps its <c>W/</c>, so it never
    /// matches.</summary>
    public static string[] Tags(string header)
        => [.. header.Split(',', StringSplitOptions.TrimEntries).Select(tag => tag.Trim('"'))];

    public static ulong ReadSize(string text)
        => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var size)
            ? size
            : throw new BadHttpRequestException($"'{text}' is not a valid size: use a whole number of bytes");

    public static Instant ReadTime(string text)
        => TryReadTime(text, out var time) ? time
            : throw new BadHttpRequestException($"'{text}' is not a valid time: use an HTTP date or ISO 8601");

    static string Strong(string tag) => tag.StartsWith("W/", StringComparison.Ordinal) ? tag[2..].Trim('"') : tag;

    static bool TryReadTime(string text, out Instant time)
    {
        var isTime = HeaderUtilities.TryParseDate(text, out var read)
            || DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out read);
        time = new Instant(read.UtcTicks);
        return isTime;
    }
}

using System.Globalization;

namespace QuilActors.Protocols.Wire;

/// <summary>Times as documents of S3 have them: ISO 8601, in UTC unless they say otherwise.</summary>
static class IsoTime
{
    static readonly string[] Forms = ["yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK", "yyyy-MM-dd'T'HH:mmK", "yyyy-MM-dd"];

    /// <summary>Parses to millisecond precision; null if the text is not a valid time.</summary>
    public static Instant? Read(string text)
    {
        // Some clients give nanoseconds.
        if (text is [.., 'Z'] && text.Length > 28 && text[19] == '.')
            text = text[..27] + "Z";
        return DateTimeOffset.TryParseExact(text, Forms, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
            out var time) ? Instant.FromUnixMilliseconds(time.ToUnixTimeMilliseconds()) : null;
    }

    public static string Write(Instant time) => new DateTime(time.Ticks, DateTimeKind.Utc)
        .ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);
}

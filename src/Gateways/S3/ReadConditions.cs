using Microsoft.Net.Http.Headers;
using QuilActors.Gateways.Files;

namespace QuilActors.Gateways.S3;

/// <summary>The result of evaluating a read's preconditions.</summary>
enum ReadVerdict
{
    Holds,

    /// <summary>A precondition failed.</summary>
    Fails,

    /// <summary>The reader has it already.</summary>
    NotModified,
}

/// <summary>The conditions of a read (RFC 9110 section 13), of GET and HEAD or of the source of a copy.</summary>
static class ReadConditions
{
    public const string Plain = "if-";
    public const string CopySource = "x-amz-copy-source-if-";

    /// <summary>An entity tag outranks a date of the same kind.</summary>
    public static ReadVerdict Check(S3Request request, string prefix, ObjectInfo info)
    {
        var seconds = info.Modified.Ticks / TimeSpan.TicksPerSecond;
        if (Tags(request, prefix + "match") is { } wanted ? !wanted.Contains(info.ETag) && !wanted.Contains("*")
            : Seconds(request, prefix + "unmodified-since") < seconds)
            return ReadVerdict.Fails;
        var isKnown = Tags(request, prefix + "none-match") is { } known
            ? known.Contains(info.ETag) || known.Contains("*") || known.Contains($"W/\"{info.ETag}")
            : Seconds(request, prefix + "modified-since") >= seconds;
        return isKnown ? ReadVerdict.NotModified : ReadVerdict.Holds;
    }

    /// <summary>Evaluates If-Range, which needs the exact entity tag or time. If false, the whole object is
    /// sent.</summary>
    public static bool IsRangeOf(S3Request request, ObjectInfo info)
        => Tags(request, "if-range") is not { } tags || tags.SequenceEqual([info.ETag])
            || Seconds(request, "if-range") == info.Modified.Ticks / TimeSpan.TicksPerSecond;

    static string[]? Tags(S3Request request, string name)
        => request.Signed.Headers.TryGetValue(name, out var value) ? ConditionHeaders.Tags(value) : null;

    static long? Seconds(S3Request request, string name)
        => HeaderUtilities.TryParseDate(request.Signed.Header(name), out var time)
            ? time.UtcTicks / TimeSpan.TicksPerSecond
            : null;
}

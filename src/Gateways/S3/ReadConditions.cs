using Microsoft.Net.Http.Headers;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Wire;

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
/// <param name="header">Returns a request header by its lower-case name; null if it is absent.</param>
/// <param name="modified">Null makes the conditions on dates have no effect.</param>
readonly struct ReadConditions(Func<string, string?> header, string etag, Instant? modified)
{
    public const string Plain = "if-";
    public const string CopySource = "x-amz-copy-source-if-";

    readonly long? _seconds = modified?.Ticks / TimeSpan.TicksPerSecond;

    /// <summary>Evaluates If-Range, which needs the exact entity tag or time. If false, the whole object is
    /// sent.</summary>
    public bool AllowsRange => Tags("if-range") is not { } tags || tags.SequenceEqual([etag])
        || (_seconds is not null && Seconds("if-range") == _seconds);

    public static ReadConditions Of(S3Request request, ObjectInfo info)
        => new(name => request.Signed.Headers.GetValueOrDefault(name), info.ETag, info.Modified);

    /// <summary>An entity tag outranks a date of the same kind.</summary>
    public ReadVerdict Check(string prefix)
    {
        if (Tags(prefix + "match") is { } wanted ? !wanted.Contains(etag) && !wanted.Contains("*")
            : Seconds(prefix + "unmodified-since") < _seconds)
            return ReadVerdict.Fails;
        var isKnown = Tags(prefix + "none-match") is { } known
            ? known.Contains(etag) || known.Contains("*") || known.Contains($"W/\"{etag}")
            : Seconds(prefix + "modified-since") >= _seconds;
        return isKnown ? ReadVerdict.NotModified : ReadVerdict.Holds;
    }

    string[]? Tags(string name) => header(name) is { } value ? ConditionHeaders.Tags(value) : null;

    long? Seconds(string name)
        => HeaderUtilities.TryParseDate(header(name) ?? "", out var time)
            ? time.UtcTicks / TimeSpan.TicksPerSecond
            : null;
}

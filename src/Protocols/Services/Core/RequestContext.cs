using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services;

/// <summary>What a gateway knows about the client of a request. Policy conditions test it.</summary>
/// <param name="SourceIp">Null if there is no client, or if its address cannot be determined.</param>
/// <param name="IsSecure">The client uses TLS.</param>
sealed record RequestContext(string? SourceIp, bool IsSecure)
{
    /// <summary>For what a node does on behalf of a principal, such as running a schedule or an app.</summary>
    public static RequestContext Internal { get; } = new(null, IsSecure: true) { IsInternal = true };

    public bool IsInternal { get; init; }

    public string? UserAgent { get; init; }

    public string? Referer { get; init; }

    /// <summary>The service that makes this call while it serves the client, like <c>s3</c>.</summary>
    public string? Via { get; init; }

    /// <summary>When the client's temporary credentials were issued, in milliseconds since 1970.</summary>
    public long? TokenIssued { get; init; }

    /// <summary>In a call to STS, the fingerprint of the root key from which the client's credentials stem; 0 if they
    /// stem from a user's key.</summary>
    public uint? RootKey { get; init; }

    /// <summary>The version of the app that makes the call.</summary>
    public int? AppVersion { get; init; }

    /// <summary>A context is the last field of a call.</summary>
    public static RequestContext Read(ref CanonicalReader reader) => new(ReadText(ref reader), reader.Flag())
    {
        IsInternal = reader.Flag(),
        UserAgent = ReadText(ref reader),
        Referer = ReadText(ref reader),
        Via = ReadText(ref reader),
        TokenIssued = ReadOptional(ref reader),
        RootKey = unchecked((uint?)ReadOptional(ref reader)),
        AppVersion = unchecked((int?)ReadOptional(ref reader)),
    };

    public RequestContext IssuedAt(long? time) => time == TokenIssued ? this : this with { TokenIssued = time };

    public RequestContext OfApp(int? version) => version is null ? this : this with { AppVersion = version };

    public void Write(CanonicalWriter writer)
    {
        writer.Text(SourceIp ?? "");
        writer.Flag(IsSecure);
        writer.Flag(IsInternal);
        writer.Text(UserAgent ?? "");
        writer.Text(Referer ?? "");
        writer.Text(Via ?? "");
        if (this is { TokenIssued: null, RootKey: null, AppVersion: null })
            return;
        writer.I64(TokenIssued ?? -1);
        writer.I64(RootKey ?? -1L);
        writer.I64(AppVersion ?? -1);
    }

    static long? ReadOptional(ref CanonicalReader reader)
        => reader.Remaining > 0 && reader.I64() is >= 0 and var number ? number : null;

    static string? ReadText(ref CanonicalReader reader)
        => reader.Text(reader.Remaining) is { Length: > 0 } text ? text : null;
}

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

    public static RequestContext Read(ref CanonicalReader reader) => new(ReadText(ref reader), reader.Flag())
    {
        IsInternal = reader.Flag(),
        UserAgent = ReadText(ref reader),
        Referer = ReadText(ref reader),
        Via = ReadText(ref reader),
    };

    public void Write(CanonicalWriter writer)
    {
        writer.Text(SourceIp ?? "");
        writer.Flag(IsSecure);
        writer.Flag(IsInternal);
        writer.Text(UserAgent ?? "");
        writer.Text(Referer ?? "");
        writer.Text(Via ?? "");
    }

    static string? ReadText(ref CanonicalReader reader)
        => reader.Text(reader.Remaining) is { Length: > 0 } text ? text : null;
}

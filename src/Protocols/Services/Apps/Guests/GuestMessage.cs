using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>An event, an output, a host call or its response: one line of JSON followed by raw bytes.</summary>
readonly struct GuestMessage(ReadOnlyMemory<byte> bytes)
{
    public ReadOnlyMemory<byte> Bytes => bytes;

    public ReadOnlyMemory<byte> Head => bytes.Span.IndexOf((byte)'\n') is >= 0 and var end ? bytes[..end] : bytes;

    public ReadOnlyMemory<byte> Body => bytes[Math.Min(Head.Length + 1, bytes.Length)..];

    public static GuestMessage Of(JsonObject head, ReadOnlySpan<byte> body = default)
        => new((byte[])[.. Answer.Utf8(head.Tidy()), (byte)'\n', .. body]);

    /// <summary>The response to a failed host call.</summary>
    public static GuestMessage Error(string code, string message, bool isRetryable = false) => Of(new()
    {
        ["error"] = new JsonObject { ["code"] = code, ["message"] = message, ["retryable"] = isRetryable },
    });

    /// <exception cref="Refusal">The first line is not a JSON object.</exception>
    public Input ParseHead() => Input.Parse(Head.Span);
}

using System.Buffers;
using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Validates and filters the HTTP headers that pass between guests and the network.</summary>
static class HeaderRules
{
    /// <summary>For the JSON head of a guest's response or outbound request.</summary>
    public const int HeadBytesMax = 48 << 10;

    public const int CountMax = 256;

    static readonly SearchValues<char> TokenChars
        = SearchValues.Create("!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    static readonly SearchValues<char> ControlChars
        = SearchValues.Create([.. Enumerable.Range(0, 32).Select(code => (char)code).Where(c => c != '\t'), '\x7f']);

    public static bool IsToken(string text) => text.Length > 0 && !text.AsSpan().ContainsAnyExcept(TokenChars);

    public static bool IsValue(string text) => !text.AsSpan().ContainsAny(ControlChars);

    /// <summary>Whether a header describes a connection rather than a message.</summary>
    /// <param name="name">In lower case.</param>
    public static bool IsHopByHop(string name) => name is "connection" or "keep-alive" or "proxy-connection" or "te"
        or "proxy-authenticate" or "proxy-authorization" or "trailer" or "transfer-encoding" or "upgrade" or "expect";

    /// <exception cref="Refusal">The head is too large, or is not a JSON object.</exception>
    public static JsonDocument ParseHead(GuestMessage message)
    {
        var head = message.Head;
        if (head.Length > HeadBytesMax)
            throw Input.Wrong($"the headers ({head.Length} bytes)", $"at most {HeadBytesMax} bytes");
        try
        {
            return head.Span.TrimStart(" \t"u8) is [(byte)'{', ..] ? JsonDocument.Parse(head) : throw NoObject();
        }
        catch (JsonException)
        {
            throw NoObject();
        }

        static Refusal NoObject() => Input.Wrong("the first line", "a JSON object such as {\"status\":200}");
    }

    /// <summary>The end-to-end headers in a guest's head, with names in lower case.</summary>
    /// <exception cref="Refusal">A header is malformed, or there are too many.</exception>
    public static List<(string Name, string Value)> Read(JsonElement head)
    {
        if (!head.TryGetProperty("headers"u8, out var pairs) || pairs.ValueKind == JsonValueKind.Null)
            return [];
        if (pairs.ValueKind != JsonValueKind.Array || pairs.GetArrayLength() > CountMax)
            throw NoPairs();
        var headers = new List<(string Name, string Value)>();
        HashSet<string>? ofConnection = null;
        foreach (var pair in pairs.EnumerateArray())
        {
            var (name, value) = ReadPair(pair);
            if (name == "connection")
                (ofConnection ??= []).UnionWith(value.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries));
            else if (!IsHopByHop(name))
                headers.Add((name, value));
        }
        return ofConnection is null ? headers : headers.FindAll(header => !ofConnection.Contains(header.Name));
    }

    static (string Name, string Value) ReadPair(JsonElement pair)
    {
        try
        {
            if (pair.GetArrayLength() != 2 || (pair[0].GetString(), pair[1].GetString()) is not ({ } name, { } value))
                throw NoPairs();
            return !IsToken(name) ? throw Input.Wrong($"the header name {pair[0].GetRawText()}", "an HTTP token")
                : !IsValue(value)
                    ? throw Input.Wrong($"the header {name}", "free of line breaks and control characters")
                : (name.ToLowerInvariant(), value);
        }
        catch (InvalidOperationException)
        {
            throw NoPairs();
        }
    }

    static Refusal NoPairs() => Input.Wrong("headers", $"an array of at most {CountMax} [name, value] pairs of text");
}

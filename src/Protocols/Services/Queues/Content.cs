using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Queues;

/// <summary>An attribute of a message: text, or bytes.</summary>
sealed record MessageAttribute(string Name, string Type, string? Text, byte[]? Binary)
{
    const int CountMax = 10, NameCharsMax = 256;

    /// <summary>Ordered by name.</summary>
    public static MessageAttribute[] ReadAll(Input all) => all.Names.Count() > CountMax
        ? throw Input.Wrong("MessageAttributes", $"at most {CountMax}")
        : [.. all.Names.Order(StringComparer.Ordinal).Select(name => Read(name, all.Object(name)))];

    /// <summary>The MD5 of the attributes, which SQS clients verify; null if there are none.</summary>
    public static string? Md5Of(IReadOnlyList<MessageAttribute> all) => all.Count == 0 ? null
        : Convert.ToHexStringLower(MD5.HashData(Fields.Join(writer =>
        {
            foreach (var one in all)
            {
                writer.Text(one.Name);
                writer.Text(one.Type);
                writer.U8(one.Binary is null ? (byte)1 : (byte)2);
                writer.Bytes(one.Binary ?? Encoding.UTF8.GetBytes(one.Text!));
            }
        })));

    public bool IsAskedBy(string pattern) => pattern is "All" or "*" || pattern == Name
        || (pattern is [.. var front, '.', '*'] && Name.StartsWith(front, StringComparison.Ordinal));

    public KeyValuePair<string, JsonNode?> Field() => new(Name, new JsonObject
    {
        [Binary is null ? "StringValue" : "BinaryValue"] = Text ?? Convert.ToBase64String(Binary!),
        ["DataType"] = Type,
    });

    static MessageAttribute Read(string name, Input value)
    {
        if (!Input.IsName(name, NameCharsMax, "_-.") || name.Split('.').Contains("")
            || name.ToUpperInvariant().Split('.') is ["AWS" or "AMAZON", _, ..])
            throw Input.Wrong($"the attribute name '{name}'", "letters, digits, _, - and single dots, not reserved");
        var type = Content.Plain(value.Required("DataType", NameCharsMax));
        return type.Split('.')[0] switch
        {
            "Binary" => new(name, type, null, value.Bytes("BinaryValue", Content.BytesMax)),
            "String" => new(name, type, Content.Plain(value.Required("StringValue", Content.BytesMax)), null),
            "Number" when value.Required("StringValue") is var text
                && double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
                && double.IsFinite(number) => new(name, type, Content.Plain(text), null),
            _ => throw Input.Wrong($"the attribute {name}", "of type String, Binary, or Number with a number"),
        };
    }
}

/// <summary>The immutable content of a queue message, stored separately from its delivery state.</summary>
sealed record Content(
    string Body, MessageAttribute[] Attributes, MessageAttribute[] OfSystem, string Sender, string? Deduplication)
{
    public const int BytesMax = 1 << 20;

    /// <summary>The length of the chain of app calls that caused the message.</summary>
    public int Hops { get; init; }

    /// <summary>Set if the platform sent the message to an app.</summary>
    public EventOrigin? Origin { get; init; }

    /// <summary>Whether the body is the base64 of bytes that a queue cannot hold as text.</summary>
    public bool IsBase64 { get; init; }

    internal int Bytes => BytesOf(Body)
        + Attributes.Sum(one => BytesOf(one.Name + one.Type + one.Text) + (one.Binary?.Length ?? 0));

    internal string Md5 => Convert.ToHexStringLower(MD5.HashData(Encoding.UTF8.GetBytes(Body)));

    public static Content Read(Input input, string sender) => new(
        Plain(input.Required("MessageBody", BytesMax)),
        MessageAttribute.ReadAll(input.Object("MessageAttributes")),
        MessageAttribute.ReadAll(input.Object("MessageSystemAttributes")) is var ofSystem
            and ([] or [{ Name: "AWSTraceHeader", Text.Length: <= 1_024 }])
            ? ofSystem : throw Input.Wrong("MessageSystemAttributes", "AWSTraceHeader only, up to 1024 characters"),
        sender, Token(input, "MessageDeduplicationId"));

    /// <summary>An event for an app, with up to <see cref="BytesMax"/> arbitrary bytes.</summary>
    public static Content OfEvent(EventOrigin origin, ReadOnlySpan<byte> bytes, int hops)
    {
        var text = Utf8.IsValid(bytes) ? Encoding.UTF8.GetString(bytes) : null;
        var isText = text is not null && IsPlain(text) && BytesOf(text) <= BytesMax;
        return new(isText ? text! : Convert.ToBase64String(bytes), [], [], origin.Source, null)
        {
            Hops = hops,
            Origin = origin,
            IsBase64 = !isText,
        };
    }

    /// <summary>The hop count that an app's request carries; 0 for other clients.</summary>
    public static int HopsIn(Input request) => (int)(request.Number(nameof(Hops), 0, short.MaxValue) ?? 0);

    /// <summary>An id of a group, a message or an attempt.</summary>
    public static string? Token(Input input, string name) => input.Text(name) is var text
        && (text is null || (text.Length is > 0 and <= 128 && !text.AsSpan().ContainsAnyExceptInRange('!', '~')))
        ? text : throw Input.Wrong(name, "1 to 128 ASCII letters, digits and punctuation, without spaces");

    /// <summary>The text, if XML can carry it.</summary>
    public static string Plain(string text) => IsPlain(text) ? text
        : throw new Refusal("InvalidMessageContents", "control characters are not allowed; use base64");

    static bool IsPlain(string text)
        => !text.Any(static c => c is (< ' ' and not ('\t' or '\n' or '\r')) or >= '\uFFFE');

    /// <summary>JSON expands U+007F sixfold and other text at most threefold, so it counts twice. Every accepted
    /// message then fits into a response.</summary>
    static int BytesOf(string text) => Encoding.UTF8.GetByteCount(text) + text.AsSpan().Count('\u007f');
}

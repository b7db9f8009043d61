using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;

namespace QuilActors.Protocols.Services;

/// <summary>A validating reader for a request's JSON object. An invalid field throws a <see cref="Refusal"/> that names
/// it. Numbers and booleans may be strings, as in form-encoded requests.</summary>
readonly struct Input
{
    static readonly Input Empty = Parse([]);

    readonly JsonElement _fields;

    Input(JsonElement fields, string name)
        => _fields = fields.ValueKind == JsonValueKind.Object ? fields : throw Wrong(name, "an object");

    public IEnumerable<string> Names => _fields.EnumerateObject().Select(one => one.Name);

    public static Input Parse(ReadOnlySpan<byte> json)
    {
        json = json.IsEmpty ? "{}"u8 : json.StartsWith("\uFEFF"u8) ? json[3..] : json;
        try
        {
            // A lone surrogate is valid JSON but would throw later, wherever the string is read.
            for (var reader = new Utf8JsonReader(json); reader.Read();)
                _ = reader.ValueIsEscaped ? reader.GetString() : null;
            return Utf8.IsValid(json)
                ? new Input(JsonElement.Parse(json, new() { AllowDuplicateProperties = false }), "the document")
                : throw Wrong("the document", "UTF-8");
        }
        catch (Exception fault) when (fault is JsonException or InvalidOperationException)
        {
            throw Wrong("the document", "JSON without duplicate property names");
        }
    }

    public static Input Parse(string json) => Parse(System.Text.Encoding.UTF8.GetBytes(json));

    public static Refusal Wrong(string name, string wanted) => new(Refusal.Invalid, $"{name} must be {wanted}");

    /// <summary>Whether the text has a valid length and only ASCII letters, digits and the given punctuation.</summary>
    public static bool IsName(string text, int charsMax, string marks) => text.Length > 0 && text.Length <= charsMax
        && text.All(c => char.IsAsciiLetterOrDigit(c) || marks.Contains(c, StringComparison.Ordinal));

    public bool Has(string name) => Find(name) is not null;

    public bool IsObject(string name) => Find(name)?.ValueKind == JsonValueKind.Object;

    public string? Text(string name, int charsMax = 2_048)
        => Find(name) is { } value ? TextOf(value, name, charsMax) : null;

    public string Required(string name, int charsMax = 2_048)
        => Text(name, charsMax) is { Length: > 0 } text ? text : throw Absent(name);

    public string Name(string name, int charsMax, string marks) => Required(name) is var text
        && IsName(text, charsMax, marks) ? text : throw Wrong(name, $"1 to {charsMax} letters, digits and {marks}");

    public string? OneOf(string name, params string[] words) => Text(name) is not { } text ? null
        : words.Contains(text) ? text : throw Wrong(name, $"one of {string.Join(", ", words)}");

    public long? Number(string name, long least, long most) => Text(name) is not { } text ? null
        : long.TryParse(text, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most
            ? number : throw Wrong(name, $"a whole number from {least} to {most}");

    public long RequiredNumber(string name, long least, long most) => Number(name, least, most) ?? throw Absent(name);

    public bool Flag(string name)
        => Text(name) is { } text && (bool.TryParse(text, out var flag) ? flag : throw Wrong(name, "true or false"));

    public byte[] Bytes(string name, int bytesMax) => Find(name) is not { } value ? throw Absent(name)
        : value.ValueKind == JsonValueKind.String && value.TryGetBytesFromBase64(out var bytes)
            && bytes.Length > 0 && bytes.Length <= bytesMax
            ? bytes : throw Wrong(name, $"1 to {bytesMax} bytes in base64");

    /// <summary>A missing object reads as empty.</summary>
    public Input Object(string name) => Find(name) is { } value ? new Input(value, name) : Empty;

    public IReadOnlyList<Input> Objects(string name) => [.. Items(name).Select(item => new Input(item, name))];

    public IReadOnlyList<string> Texts(string name) => [.. Items(name).Select(item => TextOf(item, name, 2_048))];

    public Dictionary<string, string> Map(string name, int charsMax) => Object(name)._fields.EnumerateObject()
        .ToDictionary(one => one.Name, one => TextOf(one.Value, $"{name}.{one.Name}", charsMax));

    public override string ToString() => _fields.GetRawText();

    /// <summary>Refuses every other field, so that no parameter is silently ignored. An empty field passes, which is
    /// how deployment tools turn a feature off.</summary>
    /// <param name="subject">The operation or structure, for the message.</param>
    /// <param name="names">Separated by spaces.</param>
    internal Input Accept(string subject, string names)
    {
        foreach (var one in _fields.EnumerateObject())
        {
            // `quil` sends the token of a page under both names.
            if (!IsListed(one.Name, names) && !IsEmpty(one.Value) && one.Name is not ("NextToken" or "Marker"))
                throw new Refusal(Refusal.Invalid, $"{one.Name} is not supported in {subject}; leave it out");
        }
        return this;
    }

    /// <summary>Refuses these fields unless they are empty.</summary>
    internal void Reject(string reason, params string[] names)
    {
        foreach (var name in names)
        {
            if (Find(name) is { } value && !IsEmpty(value))
                throw new Refusal(Refusal.Invalid, $"{name} is not supported: {reason}");
        }
    }

    static bool IsListed(string name, ReadOnlySpan<char> names)
    {
        foreach (var range in names.Split(' '))
        {
            if (names[range].Equals(name, StringComparison.Ordinal))
                return true;
        }
        return false;
    }

    static bool IsEmpty(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Object => value.EnumerateObject().All(one => IsEmpty(one.Value)),
        JsonValueKind.Array => value.GetArrayLength() == 0,
        _ => value.GetRawText() is "null" or "false" or "0" or "\"\"",
    };

    static Refusal Absent(string name) => new(Refusal.Missing, $"the request must have the parameter {name}");

    static string TextOf(JsonElement value, string name, int charsMax) => value.ValueKind switch
    {
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Number or JsonValueKind.True or JsonValueKind.False => value.GetRawText(),
        _ => null,
    } is { } text && text.Length <= charsMax ? text : throw Wrong(name, $"text of at most {charsMax} characters");

    /// <summary>A single item counts as a list of one, as in IAM policies.</summary>
    JsonElement[] Items(string name) => Find(name) is not { } value ? []
        : value.ValueKind == JsonValueKind.Array ? [.. value.EnumerateArray()] : [value];

    JsonElement? Find(string name)
        => _fields.TryGetProperty(name, out var value) && value.ValueKind != JsonValueKind.Null ? value : null;
}

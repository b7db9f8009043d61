using System.Globalization;
using System.Text.Json;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Access;

/// <summary>An S3 POST policy: a signed document with an expiry and conditions on the form's fields. A field that it
/// does not name is refused.</summary>
sealed class FormPolicy
{
    readonly List<(string Field, string Value, bool IsPrefix)> _tests = [];
    Instant _expires;

    /// <summary>The minimum and maximum file size.</summary>
    public (ulong Least, ulong Most) Size { get; private set; } = (0, ulong.MaxValue);

    /// <exception cref="Refusal">InvalidPolicyDocument.</exception>
    public static FormPolicy Parse(string base64)
    {
        try
        {
            var root = JsonElement.Parse(Convert.FromBase64String(base64), new() { AllowTrailingCommas = true });
            var policy = new FormPolicy
            {
                _expires = IsoTime.Read(root.GetProperty("expiration").GetString() ?? "")
                    ?? throw Wrong("expiration must be a time like 2030-01-31T08:00:00Z"),
            };
            foreach (var condition in root.GetProperty("conditions").EnumerateArray())
                policy.Add(condition);
            return policy;
        }
        catch (Exception fault) when (
            fault is FormatException or JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw Wrong("it must be JSON in base64, with an expiration and a list of conditions");
        }
    }

    /// <summary>Why the form is refused; null when it is not.</summary>
    /// <param name="fields">By their names in lower case, with the bucket and without the file.</param>
    /// <param name="now">The time.</param>
    public string? Denial(IReadOnlyDictionary<string, string> fields, Instant now)
    {
        if (now > _expires)
            return "the policy of the form has expired";
        foreach (var (field, value, isPrefix) in _tests)
        {
            var given = fields.GetValueOrDefault(field, "");
            // A browser takes the last of several types.
            string[] items = field == "content-type" ? given.Split(',', StringSplitOptions.TrimEntries) : [given];
            if (isPrefix ? !items.All(item => item.StartsWith(value, StringComparison.Ordinal)) : given != value)
                return $"the policy of the form requires {field} to {(isPrefix ? "begin with" : "be")} '{value}'";
        }
        return fields.Keys.FirstOrDefault(field
            => field is not ("policy" or "x-amz-signature" or "signature" or "awsaccesskeyid")
            && !field.StartsWith("x-ignore-", StringComparison.Ordinal) && !_tests.Exists(test => test.Field == field))
            is { } extra ? $"the policy of the form does not name the field {extra}" : null;
    }

    static Refusal Wrong(string why) => new("InvalidPolicyDocument", $"the policy of the form is not valid: {why}");

    static string TextOf(JsonElement value)
        => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    static ulong BytesOf(string text)
        => ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var bytes) ? bytes
            : throw Wrong("content-length-range needs two byte counts");

    void Add(JsonElement condition)
    {
        string[] words = condition.ValueKind != JsonValueKind.Object ? [.. condition.EnumerateArray().Select(TextOf)]
            : condition.EnumerateObject().ToArray() is [var only] ? ["eq", "$" + only.Name, TextOf(only.Value)] : [];
        switch (words.FirstOrDefault()?.ToLowerInvariant(), words)
        {
            case ("content-length-range", [_, var least, var most]):
                Size = (Math.Max(Size.Least, BytesOf(least)), Math.Min(Size.Most, BytesOf(most)));
                break;
            case (("eq" or "starts-with") and var test, [_, ['$', .. var field], var value]):
                _tests.Add((field.ToLowerInvariant(), value, test != "eq"));
                break;
            default:
                throw Wrong("a condition must be {field: value}, or a list of eq, starts-with or content-length-range");
        }
    }
}

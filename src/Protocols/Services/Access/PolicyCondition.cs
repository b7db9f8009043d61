using System.Globalization;
using System.Net;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Access;

/// <summary>One condition of a policy statement: an operator, a condition key, and values of which one must match.
/// Unknown operators and keys are rejected, never ignored.</summary>
sealed class PolicyCondition
{
    public const string TagKey = "s3:existingobjecttag/";

    const string IfExists = "IfExists";

    /// <summary>The keys that identify the caller or its address.</summary>
    static readonly string[] Fixing = ["aws:sourceip", "aws:username", "aws:principalarn", "aws:principalaccount"];

    public static readonly string[] OfS3 =
    [
        .. Fixing, "aws:securetransport", "aws:referer", "aws:useragent", "aws:currenttime", "aws:epochtime",
        "s3:prefix", "s3:delimiter", "s3:max-keys", "s3:versionid", "s3:if-match", "s3:if-none-match", "s3:x-amz-acl",
        "s3:x-amz-copy-source", "s3:x-amz-metadata-directive", "s3:x-amz-storage-class", "s3:x-amz-content-sha256",
        "s3:x-amz-server-side-encryption", "s3:x-amz-server-side-encryption-aws-kms-key-id", TagKey,
    ];

    readonly string _test;
    readonly bool _isNegated;
    readonly bool _isOptional;
    readonly IReadOnlyList<string> _values;

    PolicyCondition(string test, string key, IReadOnlyList<string> values, string[] known)
    {
        _isOptional = test.EndsWith(IfExists, StringComparison.Ordinal);
        test = _isOptional ? test[..^IfExists.Length] : test;
        _isNegated = test.Contains("Not", StringComparison.Ordinal);
        (_test, _values) = (test.Replace("Not", "", StringComparison.Ordinal), values);
        var lower = key.ToLowerInvariant();
        // Tag names and encryption context keys are case-sensitive.
        var front = Array.Find(known, one => one[^1] is '/' or ':' && lower.StartsWith(one, StringComparison.Ordinal));
        Key = front is not null ? front + key[front.Length..]
            : known.Contains(lower) ? lower
            : throw new Refusal(Refusal.Invalid, $"the condition key {key} is not supported");
        if (!IsOperator(test))
            throw new Refusal(Refusal.Invalid, $"the condition operator {test} is not supported");
        if (values.Count == 0 || !values.All(IsValue))
            throw Input.Wrong(key, $"values for {test}, with no variable but {Statement.UserVariable}");
    }

    /// <summary>In lower case.</summary>
    public string Key { get; }

    /// <summary>Whether only certain users or addresses can meet it.</summary>
    public bool IsNarrow => !_isNegated && !_isOptional && Fixing.Contains(Key) && _test switch
    {
        "IpAddress" => _values.All(value => NetworkOf(value)!.Value.PrefixLength
            >= (value.Contains(':', StringComparison.Ordinal) ? 32 : 8)),
        "StringEquals" or "StringLike" or "ArnEquals" or "ArnLike"
            => _values.All(value => !value.AsSpan().ContainsAny("*?$")),
        _ => false,
    };

    public static PolicyCondition[] ReadAll(Input block, string[] known) =>
    [
        .. from test in block.Names
           let keys = block.Object(test)
           from key in keys.Names
           select new PolicyCondition(test, key, keys.Texts(key), known),
    ];

    /// <param name="given">The request's value for the key, if any.</param>
    public bool Holds(string? given, string? user)
        => _test == "Null" ? _values.Any(value => bool.Parse(value) == given is null)
            : given is null ? _isOptional || _isNegated
            : _values.Any(value => Statement.For(user, value) is { } own && Fits(Folded(own), Folded(given)))
                != _isNegated;

    /// <summary>User names ignore case.</summary>
    string Folded(string text) => Key is "aws:username" or "aws:principalarn" ? text.ToUpperInvariant() : text;

    static bool IsOperator(string test) => test is "StringEquals" or "StringNotEquals" or "StringEqualsIgnoreCase"
        or "StringNotEqualsIgnoreCase" or "StringLike" or "StringNotLike" or "ArnEquals" or "ArnNotEquals" or "ArnLike"
        or "ArnNotLike" or "Bool" or "Null" or "IpAddress" or "NotIpAddress"
        || RelationOf(test) is "Equals" or "NotEquals" or "LessThan" or "LessThanEquals" or "GreaterThan"
            or "GreaterThanEquals";

    static string? RelationOf(string test) => test.StartsWith("Numeric", StringComparison.Ordinal) ? test[7..]
        : test.StartsWith("Date", StringComparison.Ordinal) ? test[4..] : null;

    static IPNetwork? NetworkOf(string text)
    {
        var parts = text.Split('/');
        if (parts.Length > 2 || !IPAddress.TryParse(parts[0], out var address))
            return null;
        var bytes = address.GetAddressBytes();
        var bits = 8 * bytes.Length;
        if (parts.Length == 2 && (!int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out bits)
            || bits > 8 * bytes.Length))
            return null;
        for (var bit = bits; bit < 8 * bytes.Length; bit++)
            bytes[bit / 8] &= (byte)~(0x80 >> (bit % 8));
        return new IPNetwork(new IPAddress(bytes), bits);
    }

    bool IsValue(string value) => _test switch
    {
        "Bool" or "Null" => bool.TryParse(value, out _),
        "IpAddress" => NetworkOf(value) is not null,
        _ => RelationOf(_test) is null ? !Statement.HasOtherVariable(value) : AmountOf(value) is not null,
    };

    /// <summary>A number, or a time in seconds since 1970.</summary>
    decimal? AmountOf(string text)
        => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
            : _test[0] == 'D' ? IsoTime.Read(text)?.UnixMilliseconds / 1000m : null;

    bool Fits(string value, string given) => _test switch
    {
        "StringEquals" => value == given,
        "StringEqualsIgnoreCase" or "Bool" => value.Equals(given, StringComparison.OrdinalIgnoreCase),
        "StringLike" or "ArnEquals" or "ArnLike" => Statement.Matches(value, given),
        "IpAddress" => IPAddress.TryParse(given, out var address) && NetworkOf(value)!.Value.Contains(address),
        _ => RelationOf(_test) switch
        {
            "Equals" => AmountOf(given) == AmountOf(value),
            "LessThan" => AmountOf(given) < AmountOf(value),
            "LessThanEquals" => AmountOf(given) <= AmountOf(value),
            "GreaterThan" => AmountOf(given) > AmountOf(value),
            _ => AmountOf(given) >= AmountOf(value),
        },
    };
}

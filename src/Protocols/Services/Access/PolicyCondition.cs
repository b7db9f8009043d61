using System.Buffers.Text;
using System.Globalization;
using System.Net;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Access;

/// <summary>One condition of a policy statement: an operator, a condition key, and values of which one must match.
/// Unknown operators and keys are rejected, never ignored.</summary>
sealed class PolicyCondition
{
    const string IfExists = "IfExists", ForAll = "ForAllValues", ForAny = "ForAnyValue";

    /// <summary>The keys that identify the caller or its address.</summary>
    static readonly string[] Fixing =
    [
        "aws:sourceip", "aws:username", "aws:userid", "aws:principalarn", "aws:principalaccount", "aws:sourcearn",
        "aws:sourceaccount", "aws:sourceowner",
    ];

    readonly string _description;
    readonly string? _quantifier;
    readonly string _test;
    readonly bool _isNegated;
    readonly bool _isOptional;
    readonly PolicyText[] _values;

    PolicyCondition(string written, string key, IReadOnlyList<string> values)
    {
        (_description, Key) = ($"{written} on {key}", ConditionKeys.Normalize(key));
        var test = written;
        if (written.Split(':') is [(ForAll or ForAny) and var quantifier, var rest])
            (_quantifier, test) = (quantifier, rest);
        _isOptional = test.EndsWith(IfExists, StringComparison.Ordinal);
        test = _isOptional ? test[..^IfExists.Length] : test;
        if (!IsOperator(test))
            throw new Refusal(Refusal.Invalid, $"the condition operator {written} is not supported");
        _isNegated = test.Contains("Not", StringComparison.Ordinal);
        _test = test.Replace("Not", "", StringComparison.Ordinal);
        if (values.Count == 0)
            throw new Refusal(Refusal.Invalid, $"{_description} needs at least one value");
        if (values.FirstOrDefault(value => !IsValue(value)) is { } wrong)
            throw new Refusal(Refusal.Invalid, $"'{wrong}' is not a valid value for {_description}");
        _values = [.. values.Select(value => new PolicyText(PolicyRegions.InValue(Key, value)))];
    }

    /// <summary>See <see cref="ConditionKeys.Normalize"/>.</summary>
    public string Key { get; }

    /// <summary>Its key and those of its variables.</summary>
    public IEnumerable<string> Keys => _values.SelectMany(value => value.Keys).Append(Key);

    /// <summary>Whether only certain users or addresses can meet it.</summary>
    public bool IsNarrow => !_isNegated && !_isOptional && _quantifier != ForAll && Fixing.Contains(Key) && _test switch
    {
        "IpAddress" => _values.All(value => NetworkOf(value.Text)!.Value.PrefixLength
            >= (value.Text.Contains(':', StringComparison.Ordinal) ? 32 : 8)),
        "StringEquals" or "StringLike" or "ArnEquals" or "ArnLike"
            => _values.All(value => !value.Text.AsSpan().ContainsAny("*?$") && value.Text != "anonymous"),
        _ => false,
    };

    /// <summary>The names of IAM ignore case.</summary>
    bool IgnoresCase => Key is "aws:username" or "aws:principalarn" or "iam:policyarn" or "kms:granteeprincipal";

    public static PolicyCondition[] ReadAll(Input block) =>
    [
        .. from test in block.Names
           let keys = block.Object(test)
           from key in keys.Names
           select new PolicyCondition(test, key, keys.Texts(key)),
    ];

    /// <returns>Null if the outcome depends on an unknown value.</returns>
    public bool? Holds(PolicyRequest request)
    {
        var given = request.ValuesOf(Key);
        if (given == RequestKeys.Unknown)
            return null;
        if (_test == "Null")
            return _values.Any(value => bool.Parse(value.Text) == (given.Length == 0));
        if (given.Length == 0 && _isOptional)
            return true;
        var results = given.Select(one => FitsAny(one, request) ^ _isNegated).Distinct().ToList();
        // Tags or context keys that differ only in case have given different results.
        if (_quantifier is null && results.Count > 1 && ConditionKeys.StemOf(Key) != Key)
            return null;
        var needsAll = _quantifier is null || (given.Length > 0 && ConditionKeys.HasSpellings(Key))
            ? _isNegated : _quantifier == ForAll;
        return results.Aggregate((bool?)needsAll, (result, fits) => needsAll ? result & fits : result | fits);
    }

    /// <summary>Whether it names an <see cref="PolicyRequest.Implied"/> value. A lone star only asks whether the key
    /// is present.</summary>
    public bool NamesImplied(PolicyRequest request) => !_isNegated && _test != "Null" && _values is not [{ Text: "*" }]
        && request.ImpliedValuesOf(Key) is var values
        && (values == RequestKeys.Unknown || values.Any(one => FitsAny(one, request) != false));

    public override string ToString() => _description;

    static bool IsOperator(string test) => test is "StringEquals" or "StringNotEquals" or "StringEqualsIgnoreCase"
        or "StringNotEqualsIgnoreCase" or "StringLike" or "StringNotLike" or "ArnEquals" or "ArnNotEquals" or "ArnLike"
        or "ArnNotLike" or "Bool" or "Null" or "IpAddress" or "NotIpAddress" or "BinaryEquals"
        || RelationOf(test) is "Equals" or "NotEquals" or "LessThan" or "LessThanEquals" or "GreaterThan"
            or "GreaterThanEquals";

    static string? RelationOf(string test) => test.StartsWith("Numeric", StringComparison.Ordinal) ? test[7..]
        : test.StartsWith("Date", StringComparison.Ordinal) ? test[4..] : null;

    /// <summary>Reads an address or a CIDR block; null if it is neither.</summary>
    public static IPNetwork? NetworkOf(string text)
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
        "BinaryEquals" => Base64.IsValid(value),
        _ => RelationOf(_test) is null || AmountOf(value) is not null,
    };

    /// <summary>A number, or a time in seconds since 1970.</summary>
    decimal? AmountOf(string text)
        => decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number
            : _test[0] == 'D' ? IsoTime.Read(text)?.UnixMilliseconds / 1000m : null;

    bool? FitsAny(string given, PolicyRequest request)
    {
        bool? fits = false;
        foreach (var value in _values)
        {
            var isResolved = value.TryResolve(request, out var pattern);
            fits |= isResolved == true ? Fits(pattern, given) : isResolved;
        }
        return fits;
    }

    bool Fits(PolicyText.Pattern value, string given) => _test switch
    {
        "StringEquals" or "BinaryEquals" when !IgnoresCase => value.Text == given,
        "StringEquals" or "BinaryEquals" or "StringEqualsIgnoreCase" or "Bool"
            => value.Text.Equals(given, StringComparison.OrdinalIgnoreCase),
        "StringLike" or "ArnEquals" or "ArnLike" => value.Matches(given, IgnoresCase),
        "IpAddress" => IPAddress.TryParse(given, out var address) && NetworkOf(value.Text)!.Value.Contains(address),
        _ => Compares(AmountOf(given), AmountOf(value.Text)),
    };

    bool Compares(decimal? given, decimal? value) => RelationOf(_test) switch
    {
        "Equals" => given == value,
        "LessThan" => given < value,
        "LessThanEquals" => given <= value,
        "GreaterThan" => given > value,
        _ => given >= value,
    };
}

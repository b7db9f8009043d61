using System.Buffers.Text;
using System.Globalization;
using System.Numerics;
using System.Text;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>Converts between C# values and RDF literals.</summary>
static class FieldValues
{
    const string Base64Binary = Xsd.Prefix + "base64Binary", HexBinary = Xsd.Prefix + "hexBinary";
    const string Day = "yyyy-MM-dd", Moment = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK";

    /// <summary>More digits than any 32-byte integer has.</summary>
    const int DigitsMax = 100;

    static CultureInfo Culture => CultureInfo.InvariantCulture;

    public static bool IsWhole(Type type) => IsWide(type)
        || (!type.IsEnum && Type.GetTypeCode(type) is >= TypeCode.SByte and <= TypeCode.UInt64);

    /// <summary>It may have more digits than SPARQL computes with.</summary>
    public static bool IsWide(Type type)
        => type == typeof(Int128) || type == typeof(UInt128) || type == typeof(BigInteger);

    public static bool IsNumber(Type type)
        => IsWhole(type) || type == typeof(float) || type == typeof(double) || type == typeof(decimal);

    public static bool Knows(Type type) => IsNumber(type) || type == typeof(string) || type == typeof(bool)
        || type == typeof(byte[]) || type == typeof(DateOnly) || type == typeof(DateTimeOffset);

    /// <summary>Null for a value of another type.</summary>
    /// <exception cref="GraphException">A text is not Unicode.</exception>
    public static Term? TermOf(object value) => value switch
    {
        string text => Text(text),
        bool truth => Term.Of(truth),
        byte[] bytes => Term.Literal(Convert.ToBase64String(bytes), Base64Binary),
        float number => Term.Literal(Far(number) ?? number.ToString(Culture), Xsd.Float),
        double number => Term.Literal(Far(number) ?? number.ToString(Culture), Xsd.Double),
        decimal number => Term.Literal(number.ToString(Culture), Xsd.Decimal),
        DateOnly day => Term.Literal(day.ToString(Day, Culture), Xsd.Date),
        DateTimeOffset time => Term.Literal(time.UtcDateTime.ToString(Moment, Culture), Xsd.DateTime),
        IFormattable whole when IsWhole(value.GetType()) => Term.Literal(whole.ToString(null, Culture), Xsd.Integer),
        _ => null,
    };

    /// <exception cref="GraphException">The string is not valid Unicode, so storing would alter it.</exception>
    public static Term Text(string text) => Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(text)) == text
        ? Term.Literal(text)
        : throw new GraphException(
            GraphFault.Syntax, "a string has half of a surrogate pair", "split strings only between whole characters");

    /// <summary>Null where the type cannot hold it.</summary>
    public static object? Read(Term term, Type type)
    {
        var (text, datatype) = (term.Text, term.Datatype);
        var isWhole = datatype.StartsWith(Xsd.Prefix, StringComparison.Ordinal) && datatype[Xsd.Prefix.Length..]
            is "integer" or "long" or "int" or "short" or "byte" or "unsignedLong" or "unsignedInt" or "unsignedShort"
            or "unsignedByte" or "nonNegativeInteger" or "positiveInteger" or "nonPositiveInteger" or "negativeInteger";
        if (IsNumber(type))
        {
            return IsWhole(type) ? isWhole ? Whole(text, type) : null
                : isWhole || datatype is Xsd.Decimal or Xsd.Float or Xsd.Double ? Fraction(text, type) : null;
        }
        object? value = datatype switch
        {
            Xsd.String => text,
            Xsd.Boolean when text is "true" or "1" or "false" or "0" => text is "true" or "1",
            Base64Binary when Base64.IsValid(text) => Convert.FromBase64String(text),
            HexBinary when text.Length % 2 == 0 && text.All(char.IsAsciiHexDigit) => Convert.FromHexString(text),
            Xsd.Date when DateOnly.TryParseExact(text, Day, Culture, default, out var day) => day,
            Xsd.DateTime when text.Contains('T', StringComparison.Ordinal)
                && DateTimeOffset.TryParse(text, Culture, DateTimeStyles.AssumeUniversal, out var time) => time,
            _ => null,
        };
        return value?.GetType() == type ? value : null;
    }

    /// <summary>For the types that do not bound their values themselves.</summary>
    public static bool Fits(object value, int bytes, bool isUnsigned) => value switch
    {
        string text => Encoding.UTF8.GetByteCount(text) <= bytes,
        byte[] array => array.Length <= bytes,
        BigInteger whole => !(isUnsigned && whole.Sign < 0) && whole.GetByteCount(isUnsigned) <= bytes,
        _ => true,
    };

    static string? Far(double number) => double.IsInfinity(number) ? number > 0 ? "INF" : "-INF" : null;

    static object? Whole(string text, Type type)
    {
        if (text.Length > DigitsMax || !BigInteger.TryParse(text, NumberStyles.AllowLeadingSign, Culture, out var read))
            return null;
        try
        {
            return type == typeof(BigInteger) ? read
                : type == typeof(Int128) ? (object)(Int128)read
                : type == typeof(UInt128) ? (object)(UInt128)read
                : Convert.ChangeType((decimal)read, type, Culture);
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    static object? Fraction(string text, Type type)
    {
        if (type == typeof(decimal))
            return decimal.TryParse(text, NumberStyles.Float, Culture, out var exact) ? exact : null;
        var isFar = text is "INF" or "+INF" or "-INF";
        if (!double.TryParse(isFar ? text + "inity" : text, NumberStyles.Float, Culture, out var near))
            return null;
        return !isFar && double.IsInfinity(type == typeof(float) ? (float)near : near) ? null
            : Convert.ChangeType(near, type, Culture);
    }
}

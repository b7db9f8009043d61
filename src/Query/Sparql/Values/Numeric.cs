using System.Buffers;
using System.Globalization;
using System.Numerics;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Values;

/// <summary>In the order of XPath's type promotion.</summary>
enum NumericKind : byte
{
    Integer,
    Decimal,
    Float,
    Double,
}

/// <summary>A number of XML Schema. Operations return null for an overflow or another error.</summary>
/// <param name="Exact">The value of an integer or a decimal.</param>
/// <param name="Binary">The value of a float or a double.</param>
readonly record struct Numeric(NumericKind Kind, decimal Exact, double Binary = 0)
{
    const NumberStyles Plain = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;

    static readonly SearchValues<char> Characters = SearchValues.Create("0123456789+-.eE");

    public bool IsExact => Kind <= NumericKind.Decimal;

    public double Near => IsExact ? Nearest(Exact) : Binary;

    public bool IsTrue => IsExact ? Exact != 0 : Math.Abs(Binary) > 0;

    /// <summary>The result of a cast to a string.</summary>
    public string Canonical => IsExact ? Shortest(Exact)
        : Binary == 0 || !double.IsFinite(Binary) ? Text
        : Math.Abs(Binary) is >= 1e-6 and < 1e6 ? Shortest(Digits(Text))
        : Scientific();

    static CultureInfo Invariant => CultureInfo.InvariantCulture;

    string Text => IsExact ? Exact.ToString(Invariant)
        : double.IsInfinity(Binary) ? (Binary > 0 ? "INF" : "-INF")
        : Kind == NumericKind.Float ? ((float)Binary).ToString(Invariant)
        : Binary.ToString(Invariant);

    public static NumericKind? KindOf(string datatype) => datatype switch
    {
        Xsd.Integer => NumericKind.Integer,
        Xsd.Decimal => NumericKind.Decimal,
        Xsd.Float => NumericKind.Float,
        Xsd.Double => NumericKind.Double,
        _ => RangeOf(datatype) is null ? null : NumericKind.Integer,
    };

    /// <summary>Null unless the term is a valid number.</summary>
    public static Numeric? Of(Term? term)
    {
        if (term is null || KindOf(term.Datatype) is not { } kind || Parse(term.Text, kind) is not { } number)
            return null;
        return RangeOf(term.Datatype) is var (min, max) && (number.Exact < min || number.Exact > max) ? null : number;
    }

    /// <summary>Whether it is a valid integer or decimal beyond the range of exact arithmetic.</summary>
    public static bool IsTooLarge(Term term) => term.Datatype is Xsd.Integer or Xsd.Decimal
        && !term.Text.AsSpan().ContainsAnyExcept(Characters) && Of(term) is null
        && double.TryParse(
            term.Text, term.Datatype == Xsd.Integer ? NumberStyles.AllowLeadingSign : Plain, Invariant, out _);

    /// <summary>Rounds correctly, and so preserves order. Indexes store the result, which is never -0.</summary>
    public static double Nearest(decimal value) => value == 0 ? 0 : (double)value;

    /// <summary>Without trailing zeros.</summary>
    public static string Shortest(decimal value) => value.ToString("0.############################", Invariant);

    public Term ToTerm() => Term.Literal(Text, Kind switch
    {
        NumericKind.Integer => Xsd.Integer,
        NumericKind.Decimal => Xsd.Decimal,
        NumericKind.Float => Xsd.Float,
        _ => Xsd.Double,
    });

    public Numeric? Cast(NumericKind kind)
    {
        if (kind >= NumericKind.Float)
            return new Numeric(kind, 0, Promoted(kind));
        if (double.IsNaN(Binary) || Math.Abs(Binary) >= (double)decimal.MaxValue)
            return null;
        return new Numeric(kind, kind == NumericKind.Integer
            ? (IsExact ? decimal.Truncate(Exact) : (decimal)new BigInteger(Binary))
            : (IsExact ? Exact : Digits(Text)));
    }

    /// <summary>Negative, zero or positive; NaN if either number is.</summary>
    public double Compare(Numeric other)
    {
        if (IsExact && other.IsExact)
            return Exact.CompareTo(other.Exact);
        var (left, right) = (Promoted(Common(other)), other.Promoted(Common(other)));
        return left == right ? 0 : left - right;
    }

    public Numeric? Compute(char sign, Numeric other)
    {
        var kind = Common(other);
        if (kind >= NumericKind.Float)
            return new Numeric(NumericKind.Double, 0, Apply(Promoted(kind), sign, other.Promoted(kind))).Cast(kind);
        if (sign == '/' && other.Exact == 0)
            return null;
        try
        {
            var result = Apply(Exact, sign, other.Exact);
            // A whole quotient is written as 3.0, which shows that it is a decimal.
            return sign != '/' ? new Numeric(kind, result)
                : new Numeric(NumericKind.Decimal, result % 1 == 0 ? decimal.Truncate(result) + 0.0m : result);
        }
        catch (OverflowException)
        {
            return null;
        }
    }

    public Numeric Negate() => new(Kind, -Exact, -Binary);

    public Numeric Abs() => new(Kind, Math.Abs(Exact), Math.Abs(Binary));

    public Numeric Floor() => new(Kind, Math.Floor(Exact), Math.Floor(Binary));

    public Numeric Ceiling() => new(Kind, Math.Ceiling(Exact), Math.Ceiling(Binary));

    /// <summary>Halves round towards positive infinity.</summary>
    public Numeric Round()
        => Exact - Math.Floor(Exact) >= 0.5m || Binary - Math.Floor(Binary) >= 0.5 ? Ceiling() : Floor();

    static T Apply<T>(T left, char sign, T right) where T : INumber<T>
        => sign switch { '+' => left + right, '-' => left - right, '*' => left * right, _ => left / right };

    static decimal Digits(string text) => decimal.Parse(text, NumberStyles.Float, Invariant);

    static Numeric? Parse(string text, NumericKind kind)
    {
        if (text.AsSpan().ContainsAnyExcept(Characters))
        {
            return kind < NumericKind.Float ? null : text switch
            {
                "INF" or "+INF" => new Numeric(kind, 0, double.PositiveInfinity),
                "-INF" => new Numeric(kind, 0, double.NegativeInfinity),
                "NaN" => new Numeric(kind, 0, double.NaN),
                _ => null,
            };
        }
        if (kind == NumericKind.Double)
            return double.TryParse(text, NumberStyles.Float, Invariant, out var x) ? new Numeric(kind, 0, x) : null;
        if (kind == NumericKind.Float)
            return float.TryParse(text, NumberStyles.Float, Invariant, out var y) ? new Numeric(kind, 0, y) : null;
        if (long.TryParse(text, NumberStyles.AllowLeadingSign, Invariant, out var whole))
            return new Numeric(kind, whole);
        var style = kind == NumericKind.Integer ? NumberStyles.AllowLeadingSign : Plain;
        return decimal.TryParse(text, style, Invariant, out var exact) ? new Numeric(kind, exact) : null;
    }

    static (decimal Min, decimal Max)? RangeOf(string datatype) => datatype switch
    {
        Xsd.Prefix + "long" => (long.MinValue, long.MaxValue),
        Xsd.Prefix + "int" => (int.MinValue, int.MaxValue),
        Xsd.Prefix + "short" => (short.MinValue, short.MaxValue),
        Xsd.Prefix + "byte" => (sbyte.MinValue, sbyte.MaxValue),
        Xsd.Prefix + "unsignedLong" => (0, ulong.MaxValue),
        Xsd.Prefix + "unsignedInt" => (0, uint.MaxValue),
        Xsd.Prefix + "unsignedShort" => (0, ushort.MaxValue),
        Xsd.Prefix + "unsignedByte" => (0, byte.MaxValue),
        Xsd.Prefix + "nonNegativeInteger" => (0, decimal.MaxValue),
        Xsd.Prefix + "positiveInteger" => (1, decimal.MaxValue),
        Xsd.Prefix + "nonPositiveInteger" => (decimal.MinValue, 0),
        Xsd.Prefix + "negativeInteger" => (decimal.MinValue, -1),
        _ => null,
    };

    NumericKind Common(Numeric other) => Kind > other.Kind ? Kind : other.Kind;

    double Promoted(NumericKind kind) => kind == NumericKind.Float ? (float)Near : Near;

    // A custom format would keep only 15 digits of a double, but keeps all of a decimal.
    string Scientific()
    {
        var given = Text.Split('E');
        var parts = Digits(given[0]).ToString("0.0################E0", Invariant).Split('E');
        var exponent = int.Parse(parts[1], Invariant) + (given.Length > 1 ? int.Parse(given[1], Invariant) : 0);
        return string.Create(Invariant, $"{parts[0]}E{exponent}");
    }
}

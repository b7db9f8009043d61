using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>A valid element of ristretto255; the default value is the identity.</summary>
readonly record struct Point
{
    readonly Bytes32 _value;

    Point(ReadOnlySpan<byte> valid) => _value = new Bytes32(valid);

    public bool IsNeutral => _value.IsZero;

    /// <summary>Multiplies the generator by the scalar.</summary>
    public static Point Of(Scalar scalar) => new(Ristretto255.MultiplyBase(scalar.ToArray()));

    public static Point Sum(IEnumerable<Point> terms) => terms.Aggregate(default(Point), static (a, b) => a + b);

    public static Point Read(ref CanonicalReader reader)
    {
        var bytes = reader.Raw(Ristretto255.ElementBytes);
        if (Ristretto255.IsPoint(bytes))
            return new(bytes);
        reader.Fail();
        return default;
    }

    public void Write(CanonicalWriter writer) => writer.B32(_value);

    public byte[] ToArray() => _value.ToArray();

    public override string ToString() => _value.ToString();

    public static Point operator +(Point left, Point right)
        => left.IsNeutral ? right : new(Ristretto255.Add(left.ToArray(), right.ToArray()));

    public static Point operator *(Scalar left, Point right)
        => right.IsNeutral ? right : new(Ristretto255.Multiply(left.ToArray(), right.ToArray()));
}

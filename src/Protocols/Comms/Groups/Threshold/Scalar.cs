using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups.Threshold;

/// <summary>A number modulo the order of ristretto255. Most are secret, so none is shown.</summary>
readonly record struct Scalar
{
    readonly Bytes32 _value;

    Scalar(byte[] reduced)
    {
        _value = new Bytes32(reduced);
        CryptographicOperations.ZeroMemory(reduced);
    }

    public static Scalar Of(ushort number)
    {
        var bytes = new byte[Ristretto255.ElementBytes];
        BinaryPrimitives.WriteUInt16LittleEndian(bytes, number);
        return new(bytes);
    }

    public static Scalar Draw(Entropy entropy) => new(Ristretto255.Reduce(entropy(Ristretto255.WideBytes)));

    public static Scalar Hash(ReadOnlySpan<byte> data) => new(Ristretto255.Reduce(SHA512.HashData(data)));

    public static Scalar Sum(IEnumerable<Scalar> terms) => terms.Aggregate(default(Scalar), static (a, b) => a + b);

    /// <summary>Fails the reader for a number that is not reduced.</summary>
    public static Scalar Read(ref CanonicalReader reader)
    {
        Span<byte> wide = stackalloc byte[Ristretto255.WideBytes];
        wide.Clear();
        var value = reader.B32();
        value.CopyTo(wide);
        var scalar = new Scalar(Ristretto255.Reduce(wide));
        if (scalar._value != value)
            reader.Fail();
        return scalar;
    }

    public void Write(CanonicalWriter writer) => writer.B32(_value);

    public byte[] ToArray() => _value.ToArray();

    public override string ToString() => "secret(32)";

    public static Scalar operator +(Scalar left, Scalar right)
        => new(Ristretto255.AddScalars(left.ToArray(), right.ToArray()));

    public static Scalar operator -(Scalar left, Scalar right)
        => new(Ristretto255.SubtractScalars(left.ToArray(), right.ToArray()));

    public static Scalar operator *(Scalar left, Scalar right)
        => new(Ristretto255.MultiplyScalars(left.ToArray(), right.ToArray()));

    public static Scalar operator /(Scalar left, Scalar right)
        => left * new Scalar(Ristretto255.Invert(right.ToArray()));
}

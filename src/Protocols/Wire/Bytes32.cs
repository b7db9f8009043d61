using System.Buffers.Binary;
using System.Numerics;

namespace QuilActors.Protocols.Wire;

/// <summary>Exactly 32 bytes: a hash, address, selector, filter or Ed25519 key. Ordered as a big-endian number.
/// It holds no secret: equality is not constant time.</summary>
readonly struct Bytes32 : IEquatable<Bytes32>, IComparable<Bytes32>
{
    public const int Length = 32;

    readonly ulong _a, _b, _c, _d;

    /// <exception cref="ArgumentException">The span is not 32 bytes long.</exception>
    public Bytes32(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length != Length)
            throw new ArgumentException($"32 bytes are needed, not {bytes.Length}", nameof(bytes));
        _a = BinaryPrimitives.ReadUInt64BigEndian(bytes);
        _b = BinaryPrimitives.ReadUInt64BigEndian(bytes[8..]);
        _c = BinaryPrimitives.ReadUInt64BigEndian(bytes[16..]);
        _d = BinaryPrimitives.ReadUInt64BigEndian(bytes[24..]);
    }

    Bytes32(UInt128 high, UInt128 low)
        => (_a, _b, _c, _d) = ((ulong)(high >> 64), (ulong)high, (ulong)(low >> 64), (ulong)low);

    public static Bytes32 Zero => default;

    public bool IsZero => (_a | _b | _c | _d) == 0;

    /// <summary>The first 8 bytes as a number: an almost unique id at a quarter of the size.</summary>
    public ulong Prefix => _a;

    /// <summary>Reads 64 hex digits of either case.</summary>
    public static bool TryParse(ReadOnlySpan<char> hex, out Bytes32 value)
    {
        value = default;
        Span<byte> bytes = stackalloc byte[Length];
        if (hex.Length != 2 * Length || Convert.FromHexString(hex, bytes, out _, out var written)
            != System.Buffers.OperationStatus.Done || written != Length)
            return false;
        value = new Bytes32(bytes);
        return true;
    }

    public void CopyTo(Span<byte> destination)
    {
        BinaryPrimitives.WriteUInt64BigEndian(destination, _a);
        BinaryPrimitives.WriteUInt64BigEndian(destination[8..], _b);
        BinaryPrimitives.WriteUInt64BigEndian(destination[16..], _c);
        BinaryPrimitives.WriteUInt64BigEndian(destination[24..], _d);
    }

    public byte[] ToArray()
    {
        var bytes = new byte[Length];
        CopyTo(bytes);
        return bytes;
    }

    /// <summary>The value as an unsigned big-endian integer.</summary>
    public BigInteger ToBigInteger() => new(ToArray(), isUnsigned: true, isBigEndian: true);

    /// <summary>The distance on the ring of 2^256 numbers: min(a-b mod 2^256, b-a mod 2^256).</summary>
    public static Bytes32 Distance(Bytes32 a, Bytes32 b)
    {
        var (forward, backward) = (Difference(a, b), Difference(b, a));
        return forward < backward ? forward : backward;
    }

    /// <summary>Bit <paramref name="index"/> counted from the top: 0 is the most significant bit of byte 0.</summary>
    public bool Bit(int index)
    {
        var word = (index >> 6) switch { 0 => _a, 1 => _b, 2 => _c, _ => _d };
        return (word >> (63 - (index & 63)) & 1) != 0;
    }

    /// <summary>The number of equal leading bits, from 0 to 256.</summary>
    internal static int CommonBits(Bytes32 a, Bytes32 b)
        => a._a != b._a ? BitOperations.LeadingZeroCount(a._a ^ b._a)
            : a._b != b._b ? 64 + BitOperations.LeadingZeroCount(a._b ^ b._b)
            : a._c != b._c ? 128 + BitOperations.LeadingZeroCount(a._c ^ b._c)
            : 192 + BitOperations.LeadingZeroCount(a._d ^ b._d);

    public bool Equals(Bytes32 other) => _a == other._a && _b == other._b && _c == other._c && _d == other._d;

    public override bool Equals(object? obj) => obj is Bytes32 other && Equals(other);

    /// <summary>Stable across processes; never hashed, sent or used to order anything.</summary>
    public override int GetHashCode() => unchecked((int)(_a ^ _d ^ (_a >> 32) ^ (_d >> 32)));

    public int CompareTo(Bytes32 other)
    {
        var order = _a.CompareTo(other._a);
        if (order == 0) order = _b.CompareTo(other._b);
        if (order == 0) order = _c.CompareTo(other._c);
        return order == 0 ? _d.CompareTo(other._d) : order;
    }

    /// <summary>64 lower-case hex digits.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToArray());

    /// <summary>The first 8 hex digits, for logs and tables.</summary>
    public string ToShortString() => ToString()[..8];

    static Bytes32 Difference(Bytes32 a, Bytes32 b)
    {
        var (low, taken) = (new UInt128(a._c, a._d), new UInt128(b._c, b._d));
        var borrow = low < taken ? UInt128.One : UInt128.Zero;
        return unchecked(new Bytes32(new UInt128(a._a, a._b) - new UInt128(b._a, b._b) - borrow, low - taken));
    }

    public static bool operator ==(Bytes32 left, Bytes32 right) => left.Equals(right);

    public static bool operator !=(Bytes32 left, Bytes32 right) => !left.Equals(right);

    public static bool operator <(Bytes32 left, Bytes32 right) => left.CompareTo(right) < 0;

    public static bool operator >(Bytes32 left, Bytes32 right) => left.CompareTo(right) > 0;

    public static bool operator <=(Bytes32 left, Bytes32 right) => left.CompareTo(right) <= 0;

    public static bool operator >=(Bytes32 left, Bytes32 right) => left.CompareTo(right) >= 0;
}

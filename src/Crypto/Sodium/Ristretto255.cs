using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>The prime-order group of RFC 9496, through libsodium. Points and scalars have 32 bytes, scalars are
/// little-endian, and the identity is all zeros. Untrusted bytes must pass <see cref="IsPoint"/> first.</summary>
static partial class Ristretto255
{
    public const int ElementBytes = 32;
    public const int WideBytes = 64;

    public static bool IsPoint(ReadOnlySpan<byte> point)
    {
        SodiumNative.Require();
        // Some libsodium versions ignore the highest bit, which would give each point two encodings.
        return point.Length == ElementBytes && point[^1] < 0x80 && IsValidPoint(point) == 1;
    }

    /// <exception cref="ArgumentException">An operand is not a valid point.</exception>
    public static byte[] Add(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var sum = ResultFor(left, right);
        return PointAdd(sum, left, right) == 0 ? sum : throw new ArgumentException("not a valid Ristretto255 point");
    }

    /// <exception cref="ArgumentException">The point is not valid.</exception>
    public static byte[] Multiply(ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point)
    {
        var product = ResultFor(scalar, point);
        // libsodium also reports failure when the product is the identity.
        return Scalarmult(product, scalar, point) == 0 || IsPoint(point)
            ? product
            : throw new ArgumentException("not a valid Ristretto255 point", nameof(point));
    }

    public static byte[] MultiplyBase(ReadOnlySpan<byte> scalar)
    {
        var product = ResultFor(scalar, scalar);
        _ = ScalarmultBase(product, scalar);
        return product;
    }

    /// <summary>64 bytes modulo the order of the group.</summary>
    public static byte[] Reduce(ReadOnlySpan<byte> wide)
    {
        Lengths.Require(wide, WideBytes, nameof(wide));
        SodiumNative.Require();
        var scalar = new byte[ElementBytes];
        ScalarReduce(scalar, wide);
        return scalar;
    }

    public static byte[] AddScalars(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var sum = ResultFor(left, right);
        ScalarAdd(sum, left, right);
        return sum;
    }

    public static byte[] SubtractScalars(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var difference = ResultFor(left, right);
        ScalarSub(difference, left, right);
        return difference;
    }

    public static byte[] MultiplyScalars(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        var product = ResultFor(left, right);
        ScalarMul(product, left, right);
        return product;
    }

    /// <exception cref="DivideByZeroException">It is zero.</exception>
    public static byte[] Invert(ReadOnlySpan<byte> scalar)
    {
        var inverse = ResultFor(scalar, scalar);
        return ScalarInvert(inverse, scalar) == 0 ? inverse : throw new DivideByZeroException();
    }

    static byte[] ResultFor(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        Lengths.Require(left, ElementBytes, nameof(left));
        Lengths.Require(right, ElementBytes, nameof(right));
        SodiumNative.Require();
        return new byte[ElementBytes];
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_is_valid_point")]
    private static partial int IsValidPoint(ReadOnlySpan<byte> point);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_add")]
    private static partial int PointAdd(Span<byte> sum, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_scalarmult_ristretto255")]
    private static partial int Scalarmult(Span<byte> product, ReadOnlySpan<byte> scalar, ReadOnlySpan<byte> point);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_scalarmult_ristretto255_base")]
    private static partial int ScalarmultBase(Span<byte> product, ReadOnlySpan<byte> scalar);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_scalar_reduce")]
    private static partial void ScalarReduce(Span<byte> scalar, ReadOnlySpan<byte> wide);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_scalar_add")]
    private static partial void ScalarAdd(Span<byte> sum, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_scalar_sub")]
    private static partial void ScalarSub(Span<byte> difference, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_scalar_mul")]
    private static partial void ScalarMul(Span<byte> product, ReadOnlySpan<byte> left, ReadOnlySpan<byte> right);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_core_ristretto255_scalar_invert")]
    private static partial int ScalarInvert(Span<byte> inverse, ReadOnlySpan<byte> scalar);
}

using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.Hashing;

/// <summary>Sixteen lanes in an AVX-512 register.</summary>
readonly unsafe struct Lanes16(Vector512<uint> words) : ISha256Lanes<Lanes16>
{
    const MethodImplOptions Inline = MethodImplOptions.AggressiveInlining;

    readonly Vector512<uint> _words = words;

    public static bool IsSupported => Avx512F.IsSupported && Avx512BW.IsSupported;

    public static int Count => Vector512<uint>.Count;

    [MethodImpl(Inline)]
    public static Lanes16 Load(uint* words) => new(Vector512.Load(words));

    /// <summary>Loads one block from each of sixteen messages, transposed into sixteen vectors of words.</summary>
    public static void LoadBlocks(byte** places, Lanes16* words)
    {
        var order = Vector512.Create(Vector128.Create(
            (byte)3, 2, 1, 0, 7, 6, 5, 4, 11, 10, 9, 8, 15, 14, 13, 12));
        var rows = stackalloc Vector512<uint>[16];
        for (var i = 0; i < 16; i += 4)
        {
            var (a, b, c, d) = (Row(places[i], order), Row(places[i + 1], order), Row(places[i + 2], order),
                Row(places[i + 3], order));
            var (low, high) = (Avx512F.UnpackLow(a, b).AsUInt64(), Avx512F.UnpackHigh(a, b).AsUInt64());
            var (lower, higher) = (Avx512F.UnpackLow(c, d).AsUInt64(), Avx512F.UnpackHigh(c, d).AsUInt64());
            rows[i] = Avx512F.UnpackLow(low, lower).AsUInt32();
            rows[i + 1] = Avx512F.UnpackHigh(low, lower).AsUInt32();
            rows[i + 2] = Avx512F.UnpackLow(high, higher).AsUInt32();
            rows[i + 3] = Avx512F.UnpackHigh(high, higher).AsUInt32();
        }
        // Row i + j has, in its quarter k, word 4k + j of messages i to i + 3.
        for (var j = 0; j < 4; j++)
        {
            var even = Avx512F.Shuffle4x128(rows[j], rows[4 + j], 0x88);
            var odd = Avx512F.Shuffle4x128(rows[j], rows[4 + j], 0xdd);
            var moreEven = Avx512F.Shuffle4x128(rows[8 + j], rows[12 + j], 0x88);
            var moreOdd = Avx512F.Shuffle4x128(rows[8 + j], rows[12 + j], 0xdd);
            words[j] = new(Avx512F.Shuffle4x128(even, moreEven, 0x88));
            words[4 + j] = new(Avx512F.Shuffle4x128(odd, moreOdd, 0x88));
            words[8 + j] = new(Avx512F.Shuffle4x128(even, moreEven, 0xdd));
            words[12 + j] = new(Avx512F.Shuffle4x128(odd, moreOdd, 0xdd));
        }
    }

    [MethodImpl(Inline)]
    static Vector512<uint> Row(byte* place, Vector512<byte> order)
        => Avx512BW.Shuffle(Vector512.Load(place), order).AsUInt32();

    [MethodImpl(Inline)]
    public static Lanes16 All(uint word) => new(Vector512.Create(word));

    [MethodImpl(Inline)]
    public void Store(uint* words) => _words.Store(words);

    [MethodImpl(Inline)]
    public Lanes16 ShiftedBehind(Lanes16 before, int bits) => new((before._words << (32 - bits)) | (_words >>> bits));

    [MethodImpl(Inline)]
    public static Lanes16 operator +(Lanes16 left, Lanes16 right) => new(left._words + right._words);

    [MethodImpl(Inline)]
    public static Lanes16 BigSigma0(Lanes16 x) => new(Xor(Right(x, 2), Right(x, 13), Right(x, 22)));

    [MethodImpl(Inline)]
    public static Lanes16 BigSigma1(Lanes16 x) => new(Xor(Right(x, 6), Right(x, 11), Right(x, 25)));

    [MethodImpl(Inline)]
    public static Lanes16 SmallSigma0(Lanes16 x) => new(Xor(Right(x, 7), Right(x, 18), x._words >>> 3));

    [MethodImpl(Inline)]
    public static Lanes16 SmallSigma1(Lanes16 x) => new(Xor(Right(x, 17), Right(x, 19), x._words >>> 10));

    [MethodImpl(Inline)]
    public static Lanes16 Choose(Lanes16 x, Lanes16 y, Lanes16 z)
        => new(Avx512F.TernaryLogic(x._words, y._words, z._words, 0xca));

    [MethodImpl(Inline)]
    public static Lanes16 Majority(Lanes16 x, Lanes16 y, Lanes16 z)
        => new(Avx512F.TernaryLogic(x._words, y._words, z._words, 0xe8));

    [MethodImpl(Inline)]
    static Vector512<uint> Right(Lanes16 x, [ConstantExpected] byte bits) => Avx512F.RotateRight(x._words, bits);

    /// <summary>x ^ y ^ z in one instruction; the last operand is its truth table.</summary>
    [MethodImpl(Inline)]
    static Vector512<uint> Xor(Vector512<uint> x, Vector512<uint> y, Vector512<uint> z)
        => Avx512F.TernaryLogic(x, y, z, 0x96);
}

using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace QuilActors.Crypto.ClassGroup;

/// <summary>Euclid's rows and cofactors for processors with AVX-512: signed digits of 31 bits, eight in a vector. A
/// matrix is applied to all digits at once, without a chain of carries, while the divider works on the next one.
/// </summary>
unsafe sealed class LaneRows
{
    const int DigitBits = 31;
    const int Lanes = 8;
    const int VectorBytes = DigitBits;
    const long Mask = (1L << DigitBits) - 1;
    const long Half = 1L << (DigitBits - 1);

    /// <summary>Rows of at most so many bits end in plain steps, whose cofactors still fit a matrix.</summary>
    const int PlainBits = 60;

    /// <summary>With a limit, shorter rows are left to the caller.</summary>
    const int WholeBits = 128;

    /// <summary>Shorter rows gain nothing here.</summary>
    const int BitsMin = 257;

    /// <summary>An arena buffer holds the digits of this many bits, preceded by a vector of zeros.</summary>
    const int BitsMax = Discriminant.BitsMax / 2;

    /// <summary>Where the eight digits of 31 bytes begin, as eight bytes and the bits to drop.</summary>
    static readonly Vector512<byte> DigitBytes = Vector512.Create([.. Enumerable.Range(0, Lanes * sizeof(long))
        .Select(i => (byte)(i / Lanes * DigitBits / 8 + i % Lanes))]);

    static readonly Vector512<ulong> DigitShifts = Vector512.Create([.. Enumerable.Range(0, Lanes)
        .Select(i => (ulong)(i * DigitBits % 8))]);

    readonly long* _r0;
    readonly long* _r1;
    readonly long* _y0;
    readonly long* _y1;

    LaneRows(LimbArena arena)
    {
        _r0 = Frame(arena);
        _r1 = Frame(arena);
        _y0 = Frame(arena);
        _y1 = Frame(arena);
    }

    /// <returns>Null if the processor lacks AVX-512 VBMI.</returns>
    internal static LaneRows? TryCreate(LimbArena arena) => Avx512Vbmi.IsSupported ? new(arena) : null;

    /// <summary>A buffer preceded by a vector that is never written, and so stays zero.</summary>
    static long* Frame(LimbArena arena) => (long*)arena.Take().Limbs + Lanes;

    /// <summary>Whether rows are long enough, not too long, and the first is the greater.</summary>
    internal static bool Suit(LimbNumber r0, LimbNumber r1)
        => r0.BitLength is >= BitsMin and <= BitsMax && LimbNumber.CompareMagnitude(r0, r1) >= 0;

    /// <summary>Runs Euclid's algorithm on rows (r0, 0) and (r1, 1) by Lehmer matrices, until it ends, reaches the
    /// limit, or meets a quotient too large for a matrix. All four results are magnitudes.</summary>
    /// <returns>The number of steps.</returns>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    internal int Run(LimbNumber r0, LimbNumber r1, LimbNumber y0, LimbNumber y1, LimbNumber? limit)
    {
        var startBits = r0.BitLength;
        Begin(r0, r1, Vectors(startBits));
        var (bits, steps) = (startBits, 0);
        var stop = limit is null ? PlainBits : Math.Max(WholeBits, limit.BitLength);
        Unsafe.SkipInit(out LehmerMatrix matrix);
        matrix.LimitReached = false;
        while (bits > stop && !matrix.LimitReached)
        {
            var place = Tops(bits, out var xh, out var xl, out var yh, out var yl);
            ulong limitHigh = 0, limitLow = 0;
            if (limit is not null && limit.BitLength > place - 64)
                (limitHigh, limitLow) = (Word(limit, place), Word(limit, place - 64));
            matrix.TwoPasses(xh, xl, yh, yl, limitHigh, limitLow);
            if (matrix.Steps == 0)
                break;
            steps += matrix.Steps;
            var vectors = Vectors(bits);
            bits = place + 64 - matrix.BitsGone;
            Apply(matrix, vectors, Vectors(CofactorBits(startBits, bits)));
        }
        if (limit is null && bits <= stop)
        {
            steps += Finish(r0, startBits);
            r1.Clear();
            bits = 0;
        }
        else
        {
            Write(_r0, bits + 1, 0, r0);
            Write(_r1, bits + 1, 0, r1);
            Write(_y1, CofactorBits(startBits, bits), -(steps & 1), y1);
        }
        Write(_y0, CofactorBits(startBits, bits), (steps & 1) - 1, y0);
        return steps;
    }

    /// <summary>A cofactor is at most the first row at the start divided by the greater one now, whose length may be
    /// off by one.</summary>
    static int CofactorBits(int startBits, int bits) => startBits - bits + 4;

    void Begin(LimbNumber r0, LimbNumber r1, int vectors)
    {
        Read(_r0, r0, vectors);
        Read(_r1, r1, vectors);
        // One vector more than the rows have: cofactors may grow into it, and writing looks a digit ahead.
        new Span<long>(_r0 + vectors * Lanes, Lanes).Clear();
        new Span<long>(_r1 + vectors * Lanes, Lanes).Clear();
        new Span<long>(_y0, (vectors + 1) * Lanes).Clear();
        new Span<long>(_y1, (vectors + 1) * Lanes).Clear();
        _y1[0] = 1;
    }

    /// <summary>Plain steps to the end; r0 becomes the gcd and y0 its cofactor.</summary>
    int Finish(LimbNumber r0, int startBits)
    {
        ulong x = Word(_r0), y = Word(_r1);
        ulong u0 = 1, v0 = 0, u1 = 0, v1 = 1;
        var steps = 0;
        while (y != 0)
        {
            var (quotient, rest) = WideMath.DivRem(x, y);
            (x, y) = (y, rest);
            (u0, u1) = (u1, u0 + quotient * u1);
            (v0, v1) = (v1, v0 + quotient * v1);
            steps++;
        }
        r0.Set(x);
        Apply(new() { A = u0, B = v0, Steps = steps }, 0, Vectors(CofactorBits(startBits, 0)));
        return steps;
    }

    static int Vectors(int bits) => (bits + 1) / DigitBits / Lanes + 1;

    static ulong Word(long* row) => (ulong)(row[0] + (row[1] << DigitBits) + (row[2] << (2 * DigitBits)));

    static ulong Word(LimbNumber number, int place)
    {
        int limb = place >> 6, shift = place & 63;
        var low = limb < number.Count ? number.Limbs[limb] : 0;
        var high = limb + 1 < number.Count ? number.Limbs[limb + 1] : 0;
        return (low >> shift) | (high << 1 << (63 - shift));
    }

    /// <summary>The leading 128 bits of both rows, the greater one's first bit at the top.</summary>
    /// <returns>The place of the lowest bit of the high words.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    int Tops(int bits, out ulong xh, out ulong xl, out ulong yh, out ulong yl)
    {
        var top = (bits + 1) / DigitBits;
        long x = Pair(_r0, top), y = Pair(_r1, top);
        var shift = BitOperations.LeadingZeroCount((ulong)(x | y));
        Normalise(_r0, top, shift, x, out xh, out xl);
        Normalise(_r1, top, shift, y, out yh, out yl);
        return DigitBits * (top - 1) - shift;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static long Pair(long* row, int top) => (row[top] << DigitBits) + row[top - 1];

    /// <summary>128 bits of three pairs of digits, the first of which is given, shifted left by 3 to 35.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void Normalise(long* row, int top, int shift, long first, out ulong high, out ulong low)
    {
        long second = Pair(row, top - 2), third = Pair(row, top - 4) >> (60 - shift);
        var middle = (ulong)second << (shift + 2);
        low = middle + (ulong)third;
        high = (ulong)((first << shift) + (second >> (62 - shift)) + (third >> 63)) + (low < middle ? 1UL : 0);
    }

    /// <summary>Even steps: (a x - b y, d y - c x); odd: both negated. Cofactors have their signs here, so the same
    /// holds for them.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization | MethodImplOptions.NoInlining)]
    void Apply(in LehmerMatrix m, int rowVectors, int cofactorVectors)
    {
        long odd = -(long)(m.Steps & 1), even = ~odd;
        long a = ((long)m.A ^ odd) - odd, b = ((long)m.B ^ even) - even;
        long c = ((long)m.C ^ even) - even, d = ((long)m.D ^ odd) - odd;
        Vector512<int> a0 = Low(a), a1 = High(a), b0 = Low(b), b1 = High(b);
        Vector512<int> c0 = Low(c), c1 = High(c), d0 = Low(d), d1 = High(d);
        long* x = _r0, y = _r1, end = x + rowVectors * Lanes;
        for (var part = 0; part < 2; part++, x = _y0, y = _y1, end = x + cofactorVectors * Lanes)
        {
            Vector512<long> belowX = default, belowY = default;
            Vector512<long> carryX = default, carryY = default, roundX = default, roundY = default;
            for (; x < end; x += Lanes, y += Lanes)
            {
                Vector512<long> digitsX = Vector512.LoadAligned(x), digitsY = Vector512.LoadAligned(y);
                Vector512<int> x0 = digitsX.AsInt32(), x1 = Shifted(digitsX, belowX).AsInt32();
                Vector512<int> y0 = digitsY.AsInt32(), y1 = Shifted(digitsY, belowY).AsInt32();
                (belowX, belowY) = (digitsX, digitsY);
                digitsX = Avx512F.Multiply(a0, x0) + Avx512F.Multiply(b0, y0)
                    + (Avx512F.Multiply(a1, x1) + Avx512F.Multiply(b1, y1));
                digitsY = Avx512F.Multiply(c0, x0) + Avx512F.Multiply(d0, y0)
                    + (Avx512F.Multiply(c1, x1) + Avx512F.Multiply(d1, y1));
                Carry(digitsX, ref carryX, ref roundX).StoreAligned(x);
                Carry(digitsY, ref carryY, ref roundY).StoreAligned(y);
            }
        }
    }

    /// <summary>Each digit one place up; the lowest comes from the vector below.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Vector512<long> Shifted(Vector512<long> digits, Vector512<long> below)
        => Avx512F.AlignRight64(digits, below, Lanes - 1);

    /// <summary>Two rounds of carries bring all digits back to 31 bits with a sign.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Vector512<long> Carry(Vector512<long> sum, ref Vector512<long> first, ref Vector512<long> second)
    {
        var carry = Avx512F.ShiftRightArithmetic(sum, DigitBits);
        var rest = (sum & Vector512.Create(Mask)) + Shifted(carry, first);
        first = carry;
        return Round(rest, ref second);
    }

    /// <summary>Digits of -2^30 to 2^30 and what the ones below carry over.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Vector512<long> Round(Vector512<long> digits, ref Vector512<long> below)
    {
        var carry = Avx512F.ShiftRightArithmetic(digits + Vector512.Create(Half), DigitBits);
        digits = digits - Vector512.ShiftLeft(carry, DigitBits) + Shifted(carry, below);
        below = carry;
        return digits;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Vector512<int> Low(long entry) => Vector512.Create((entry << 33) >> 33).AsInt32();

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Vector512<int> High(long entry) => Vector512.Create((entry + Half) >> DigitBits).AsInt32();

    /// <summary>Eight digits are 31 bytes.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void Read(long* row, LimbNumber number, int vectors)
    {
        number.Pad((vectors * VectorBytes + 15) / 8);
        var from = (byte*)number.Limbs;
        Vector512<long> carry = default;
        for (var i = 0; i < vectors; i++, from += VectorBytes, row += Lanes)
        {
            var bytes = Avx512Vbmi.PermuteVar64x8(Vector512.Load(from), DigitBytes).AsUInt64();
            var digits = Avx512F.ShiftRightLogicalVariable(bytes, DigitShifts).AsInt64() & Vector512.Create(Mask);
            Round(digits, ref carry).StoreAligned(row);
        }
    }

    /// <summary>Pairs of digits, 62 bits apart, added into limbs.</summary>
    /// <param name="row">The digits.</param>
    /// <param name="bits">An upper bound on the number's bit length.</param>
    /// <param name="sign">-1 to take the negative.</param>
    /// <param name="number">Receives the non-negative result.</param>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void Write(long* row, int bits, long sign, LimbNumber number)
    {
        long rest = 0;
        int place = 0, count = 0;
        for (var end = row + (bits + 1) / DigitBits + 1; row < end; row += 2)
        {
            var pair = ((row[0] + (row[1] << DigitBits)) ^ sign) - sign;
            var low = (ulong)rest + ((ulong)pair << place);
            var high = (rest >> 63) + (pair >> 1 >> (63 - place)) + (low < (ulong)rest ? 1L : 0);
            if (place == 0)
            {
                (rest, place) = ((long)low, 2 * DigitBits);
                continue;
            }
            number.Limbs[count++] = low;
            rest = high;
            place -= 2;
        }
        number.Limbs[count++] = (ulong)rest;
        number.Count = count;
        number.Trim();
        number.Negative = false;
    }
}

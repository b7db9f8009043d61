using System.Numerics;
using System.Runtime.CompilerServices;

namespace QuilActors.Crypto.ClassGroup;

/// <summary>The 2x2 matrix of a sequence of Euclid steps in Lehmer's GCD. Entries are magnitudes, whose alternating
/// signs follow from the parity of the step count. They stay below 2^62 after two passes, and the determinant is +1 or
/// -1.</summary>
/// <remarks>A pass works on the leading 64 bits alone and stops before a remainder below <see cref="RemainderMin"/>.
/// Cofactors then stay below 2^31, so the error of the truncated rows is smaller than the remainder: rows never get
/// negative. They can end in the wrong order, though; the caller treats that as a step with quotient 0.</remarks>
struct LehmerMatrix
{
    /// <summary>The least remainder a pass may leave: it exceeds the error of truncated rows by so much that the
    /// entries of two passes leave room for a rounded half of 31 bits (<see cref="LaneRows"/>).</summary>
    internal const ulong RemainderMin = (1UL << 33) + (1UL << 31);

    internal ulong A, B, C, D;
    internal int Steps;

    /// <summary>How many bits the greater row lost, give or take one.</summary>
    internal int BitsGone;

    /// <summary>The last remainder is at or below the limit.</summary>
    internal bool LimitReached;

    internal readonly bool Odd => (Steps & 1) != 0;

    /// <summary>Two passes on 128-bit tops of rows x >= y: the second works on what the first left, renormalised.
    /// </summary>
    /// <param name="xh">The leading 64 bits of the greater row.</param>
    /// <param name="xl">The 64 bits below.</param>
    /// <param name="yh">The smaller row's bits at the same place.</param>
    /// <param name="yl">The 64 bits below.</param>
    /// <param name="limitHigh">The limit's bits at the same place; 0 for none.</param>
    /// <param name="limitLow">The 64 bits below.</param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void TwoPasses(ulong xh, ulong xl, ulong yh, ulong yl, ulong limitHigh, ulong limitLow)
    {
        Unsafe.SkipInit(out LehmerPass pass);
        pass.Run(xh, yh, limitHigh);
        Steps = pass.Steps;
        LimitReached = pass.LimitReached;
        // Row (u0, v0) belongs to x = u0 X - v0 Y and row (u1, v1) to y = v1 Y - u1 X, whichever is greater.
        ulong row0 = pass.Row0, row1 = pass.Row1;
        ulong u0 = (uint)row0, v0 = row0 >> 32, u1 = (uint)row1, v1 = row1 >> 32;
        if (Steps == 0 || LimitReached)
        {
            Swap(ref row0, ref row1, Steps);
            (A, B, C, D) = ((uint)row0, row0 >> 32, (uint)row1, row1 >> 32);
            BitsGone = BitOperations.LeadingZeroCount(pass.X | pass.Y);
            return;
        }
        // The remainders are the high words already.
        ulong uxl = u0 * xl, vyl = v0 * yl;
        xh = pass.X + WideMath.High(u0, xl) - WideMath.High(v0, yl) - (uxl < vyl ? 1UL : 0);
        ulong uxl1 = u1 * xl, vyl1 = v1 * yl;
        yh = pass.Y + WideMath.High(v1, yl) - WideMath.High(u1, xl) - (vyl1 < uxl1 ? 1UL : 0);
        (xl, yl) = (uxl - vyl, vyl1 - uxl1);
        var shift = BitOperations.LeadingZeroCount(xh | yh);
        xh = (xh << shift) | (xl >> 1 >> (63 - shift));
        yh = (yh << shift) | (yl >> 1 >> (63 - shift));
        limitHigh = (limitHigh << shift) | (limitLow >> 1 >> (63 - shift));
        Swap(ref xh, ref yh, Steps);
        Swap(ref row0, ref row1, Steps);
        (u0, v0, u1, v1) = ((uint)row0, row0 >> 32, (uint)row1, row1 >> 32);
        pass.Run(xh, yh, limitHigh);
        (row0, row1) = (pass.Row0, pass.Row1);
        Swap(ref row0, ref row1, pass.Steps);
        A = (uint)row0 * u0 + (row0 >> 32) * u1;
        B = (uint)row0 * v0 + (row0 >> 32) * v1;
        C = (uint)row1 * u0 + (row1 >> 32) * u1;
        D = (uint)row1 * v0 + (row1 >> 32) * v1;
        Steps += pass.Steps;
        LimitReached = pass.LimitReached;
        BitsGone = shift + BitOperations.LeadingZeroCount(pass.X | pass.Y);
    }

    /// <summary>Swaps two words if the step count is odd. Branch-free, since the parity is unpredictable.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static void Swap(ref ulong x, ref ulong y, int steps)
    {
        var difference = (x ^ y) & (0UL - (uint)(steps & 1));
        x ^= difference;
        y ^= difference;
    }
}

/// <summary>One Lehmer pass over the normalised leading words. It is a separate method so that the loop's variables
/// stay in registers.</summary>
struct LehmerPass
{
    /// <summary>The remainders: the newest is Y after an even number of steps, X after an odd one.</summary>
    internal ulong X, Y;

    /// <summary>Cofactor pairs (u, v) share a word, u below: entries stay below 2^31, so a product does not carry over.
    /// </summary>
    internal ulong Row0, Row1;

    internal int Steps;
    internal bool LimitReached;

    /// <param name="x">Leading 64 bits of the greater row.</param>
    /// <param name="y">The bits of the smaller row at the same place.</param>
    /// <param name="limit">The bits of the limit at the same place; the pass ends after a remainder at or below it.
    /// </param>
    [MethodImpl(MethodImplOptions.NoInlining | MethodImplOptions.AggressiveOptimization)]
    internal void Run(ulong x, ulong y, ulong limit)
    {
        ulong row0 = 1, row1 = 1UL << 32, quotient = 0, rest = ulong.MaxValue;
        var floor = Math.Max(LehmerMatrix.RemainderMin, limit + 1);
        var steps = 0;
        if (y >= floor)
            while (true)
            {
                (quotient, rest) = WideMath.DivRem(x, y);
                if (rest < floor)
                    break;
                x = rest;
                row0 += quotient * row1;
                steps++;
                (quotient, rest) = WideMath.DivRem(y, x);
                if (rest < floor)
                    break;
                y = rest;
                row1 += quotient * row0;
                steps++;
            }
        // The remainder at or below the limit is taken, unless it is too small.
        LimitReached = rest <= limit && rest >= LehmerMatrix.RemainderMin;
        if (LimitReached)
        {
            if ((steps++ & 1) == 0)
                (x, row0) = (rest, row0 + quotient * row1);
            else
                (y, row1) = (rest, row1 + quotient * row0);
        }
        (X, Y, Row0, Row1, Steps) = (x, y, row0, row1, steps);
    }
}

using System.Numerics;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>The arithmetic of BlossomSub masks.</summary>
static class Bitmask
{
    /// <summary>One mask of equal length per 1 bit: byte 0 first, in a byte from bit 7 down. An all-zero mask gives
    /// itself.</summary>
    public static IReadOnlyList<byte[]> Slices(ReadOnlySpan<byte> mask)
    {
        var slices = new List<byte[]>();
        for (var i = 0; i < mask.Length; i++)
        {
            for (var bit = 7; bit >= 0; bit--)
            {
                if ((mask[i] >> bit & 1) == 0)
                    continue;
                var slice = new byte[mask.Length];
                slice[i] = (byte)(1 << bit);
                slices.Add(slice);
            }
        }
        return slices.Count == 0 ? [mask.ToArray()] : slices;
    }

    public static int CountOnes(ReadOnlySpan<byte> mask)
    {
        var ones = 0;
        foreach (var cell in mask)
            ones += BitOperations.PopCount(cell);
        return ones;
    }

    /// <summary>Whether <paramref name="subscription"/> receives messages of <paramref name="message"/>: equal length
    /// and all its bits; the zero mask only itself.</summary>
    public static bool Covers(ReadOnlySpan<byte> subscription, ReadOnlySpan<byte> message)
    {
        if (subscription.Length != message.Length)
            return false;
        if (!message.ContainsAnyExcept((byte)0) || !subscription.ContainsAnyExcept((byte)0))
            return subscription.SequenceEqual(message);
        for (var i = 0; i < message.Length; i++)
        {
            if ((message[i] & ~subscription[i]) != 0)
                return false;
        }
        return true;
    }
}

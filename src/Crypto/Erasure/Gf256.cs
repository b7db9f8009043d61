namespace QuilActors.Crypto.Erasure;

/// <summary>The field GF(256) with the polynomial 0x11d. Addition is xor. Not constant-time: it only codes
/// ciphertext.</summary>
static class Gf256
{
    const int Polynomial = 0x11d, Order = 255;

    // Two periods, so that a sum of logarithms needs no reduction.
    static readonly byte[] Powers = PowersOfTwo();
    static readonly byte[] Logarithms = [.. Enumerable.Range(0, 256).Select(LogarithmOf)];

    public static byte Multiply(byte a, byte b) => a == 0 || b == 0 ? (byte)0 : Powers[Logarithms[a] + Logarithms[b]];

    public static byte Inverse(byte a) => a == 0 ? throw new DivideByZeroException() : Powers[Order - Logarithms[a]];

    static byte LogarithmOf(int value) => value == 0 ? (byte)0 : (byte)Array.IndexOf(Powers, (byte)value);

    static byte[] PowersOfTwo()
    {
        var powers = new byte[2 * Order];
        for (int i = 0, value = 1; i < powers.Length; i++)
        {
            powers[i] = (byte)value;
            value = value < 0x80 ? value << 1 : (value << 1) ^ Polynomial;
        }
        return powers;
    }
}

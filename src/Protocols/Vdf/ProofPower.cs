using System.Numerics;
using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>Computes pi^B x^r by simultaneous exponentiation with wNAF digits: one squaring per bit, one composition
/// with an odd power of pi per window, and cheap compositions with small powers of x.</summary>
static class ProofPower
{
    /// <summary>w: digits are odd and below 2^(w - 1) in magnitude, with at least w - 1 zeros between them.</summary>
    const int Window = 5;

    const int OddPowers = 1 << (Window - 2);

    /// <summary>x^63 is the greatest power with a coefficient of one limb.</summary>
    const int GeneratorBits = 6;

    const int GeneratorMask = (1 << GeneratorBits) - 1;

    public static QuadraticForm Of(
        IClassGroupArithmetic group, Discriminant d, in QuadraticForm pi, BigInteger exponent, BigInteger rest)
    {
        var odd = new FormTable(d, OddPowers);
        var table = new FormTable(d, 2);
        FormSlot product = table[0], factor = table[1];
        odd[0].Store(pi);
        factor.Store(pi);
        group.Square(factor, 1);
        for (var i = 1; i < OddPowers; i++)
        {
            odd[i].Store(odd[i - 1]);
            Multiply(group, odd[i], factor);
        }
        var generator = new GeneratorPowers(d);
        var digits = SignedDigits(exponent);
        product.Store(QuadraticForm.Identity(d));
        for (var bit = digits.Length - 1; bit >= 0; bit--)
        {
            if (!product.IsIdentity)
                group.Square(product, 1);
            if (digits[bit] is var digit and not 0)
            {
                if (digit > 0)
                    factor.Store(odd[digit / 2]);
                else
                    factor.StoreInverse(odd[-digit / 2]);
                Multiply(group, product, factor);
            }
            if (bit % GeneratorBits == 0 && (int)((rest >> bit) & GeneratorMask) is var power and not 0)
            {
                factor.Store(generator[power]);
                Multiply(group, product, factor);
            }
        }
        return product.Load();
    }

    static void Multiply(IClassGroupArithmetic group, FormSlot to, FormSlot factor)
    {
        if (to.IsIdentity)
            to.Store(factor);
        else
            group.Compose(to, factor);
    }

    /// <summary>The exponent in the window's non-adjacent form, digit i of weight 2^i.</summary>
    internal static int[] SignedDigits(BigInteger exponent)
    {
        var bytes = exponent.ToByteArray(isUnsigned: true);
        var digits = new int[8 * bytes.Length + 1];
        var carry = 0;
        for (var i = 0; i < digits.Length;)
        {
            if (Bit(bytes, i) == carry)
            {
                i++;
                continue;
            }
            var digit = carry;
            for (var j = 0; j < Window; j++)
                digit += Bit(bytes, i + j) << j;
            carry = digit >> (Window - 1);
            digits[i] = digit - (carry << Window);
            i += Window;
        }
        return digits;
    }

    static int Bit(byte[] bytes, int index) => index / 8 < bytes.Length ? bytes[index / 8] >> (index % 8) & 1 : 0;
}

using System.Numerics;

namespace QuilActors.Crypto.ClassGroup;

/// <summary>Small powers of the generator x = (2, 1, c) without a composition: x^e = (2^e, b, c), where b is the root
/// of D modulo 2^(e + 2) that is 1 modulo 4.</summary>
sealed class GeneratorPowers
{
    /// <summary>Up to here a = 2^e fits one limb, which makes a composition much cheaper than with a general
    /// form.</summary>
    public const int ExponentMax = 63;

    readonly Discriminant _discriminant;
    readonly UInt128 _root;

    public GeneratorPowers(Discriminant d)
    {
        ArgumentNullException.ThrowIfNull(d);
        _discriminant = d;
        var target = (UInt128)(d.Value & UInt128.MaxValue);
        _root = 1;
        // b + 2^(i - 1) has the square b^2 + 2^i in its lowest bits.
        for (var i = 3; i < ExponentMax + 2; i++)
            if ((((_root * _root) ^ target) >> i & 1) != 0)
                _root += UInt128.One << (i - 1);
    }

    /// <summary>x^exponent, 0 to 63.</summary>
    /// <exception cref="ArgumentOutOfRangeException">2^exponent exceeds half the discriminant's bits, or one
    /// limb.</exception>
    public QuadraticForm this[int exponent]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfNegative(exponent);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(
                exponent, Math.Min(ExponentMax, _discriminant.Bits / 2 - 2));
            var a = BigInteger.One << exponent;
            BigInteger b = _root & ((UInt128.One << (exponent + 1)) - 1);
            if (b > a)
                b -= 2 * a;
            return new(a, b, (b * b - _discriminant.Value) >> (exponent + 2));
        }
    }
}

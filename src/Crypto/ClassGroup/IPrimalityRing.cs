using System.Numerics;
using QuilActors.Crypto.Gmp;

namespace QuilActors.Crypto.ClassGroup;

/// <summary>Probable-prime tests for odd numbers > 2 of at most 4,160 bits. Not thread-safe.</summary>
interface IPrimalityRing : IDisposable
{
    bool PassesFermat(BigInteger modulus);

    bool PassesStrongBaseTwo(BigInteger modulus);

    bool PassesStrongLucas(BigInteger modulus, long discriminant);

    /// <summary>Uses GMP if it is available, and managed code otherwise.</summary>
    static IPrimalityRing Create()
        => GmpLibrary.TryLoad(out _) is { } gmp
            ? new MontgomeryRing<GmpLimbs>(arena => GmpLimbs.In(gmp, arena))
            : CreateManaged();

    static IPrimalityRing CreateManaged() => new MontgomeryRing<ManagedLimbs>(ManagedLimbs.In);
}

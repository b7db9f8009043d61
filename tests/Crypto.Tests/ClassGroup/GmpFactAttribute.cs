using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Crypto.Tests.ClassGroup;

/// <summary>A test that compares with GMP, which is optional.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class GmpFactAttribute : FactAttribute
{
    public GmpFactAttribute() => Skip = SkipReason();

    public static string? SkipReason()
    {
        using var mpn = MpnArithmetic.TryCreate(out var reason);
        return mpn is null ? $"GMP cannot be used ({reason}); install the package libgmp10" : null;
    }
}

[AttributeUsage(AttributeTargets.Method)]
sealed class GmpTheoryAttribute : TheoryAttribute
{
    public GmpTheoryAttribute() => Skip = GmpFactAttribute.SkipReason();
}

[AttributeUsage(AttributeTargets.Method)]
sealed class Avx512FactAttribute : FactAttribute
{
    public Avx512FactAttribute() => Skip = FermatLanes.IsSupported ? null : "the processor has no AVX-512";
}

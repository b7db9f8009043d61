namespace QuilActors.Crypto.ClassGroup;

/// <summary>The setting <c>quil.vdf.path</c>.</summary>
enum ArithmeticPath
{
    /// <summary>GMP's mpn functions if they are available and agree with the managed code; otherwise managed.</summary>
    Auto,
    Mpn,
    Managed,
}

using QuilActors.Crypto.ClassGroup;

namespace QuilActors.Protocols.Vdf;

/// <summary>The class group arithmetic of one prover or verifier thread, created by
/// <see cref="VdfArithmetics"/>.</summary>
sealed class VdfArithmetic : IDisposable
{
    internal VdfArithmetic(IClassGroupArithmetic group) => Group = group;

    /// <summary><c>mpn</c> or <c>managed</c>.</summary>
    public string Path => Group.Path;

    internal IClassGroupArithmetic Group { get; }

    public void Dispose() => Group.Dispose();
}

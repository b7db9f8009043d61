using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>SHAKE128 of FIPS 202, which .NET has only on some platforms.</summary>
static partial class Shake
{
    /// <summary>Fills <paramref name="output"/>, however long it is.</summary>
    public static void Hash128(ReadOnlySpan<byte> input, Span<byte> output)
    {
        SodiumNative.Require();
        _ = Squeeze(output, (nuint)output.Length, input, (ulong)input.Length);
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_xof_shake128")]
    private static partial int Squeeze(
        Span<byte> output, nuint outputBytes, ReadOnlySpan<byte> input, ulong inputBytes);
}

using System.Runtime.InteropServices;

namespace QuilActors.Crypto.Sodium;

/// <summary>The calls into libsodium and the check that it is there. Every public type of this folder calls
/// <see cref="Require"/> first; lengths are checked there too, because the library trusts them.</summary>
static partial class SodiumNative
{
    internal const string Library = "libsodium";

    /// <summary>The bundled library first, then the system's for platforms that the package does not cover.</summary>
    static readonly string[] Names = [Library, "libsodium.so.23", "libsodium.23.dylib"];

    /// <summary>Null when the library is loaded and started; else why not. sodium_init is safe to call twice.
    /// </summary>
    static readonly string? Fault = Load(Names);

    /// <exception cref="SodiumMissingException">The library cannot be used.</exception>
    internal static void Require()
    {
        if (Fault is not null)
            throw new SodiumMissingException(Fault);
    }

    internal static string? Load(IEnumerable<string> names)
    {
        var assembly = typeof(SodiumNative).Assembly;
        nint library = 0;
        if (!names.Any(name => NativeLibrary.TryLoad(name, assembly, null, out library)))
            return $"no library was found for {RuntimeInformation.RuntimeIdentifier}";
        NativeLibrary.SetDllImportResolver(assembly, (name, _, _) => name == Library ? library : 0);
        return Init() < 0 ? "sodium_init failed" : null;
    }

    [LibraryImport(Library, EntryPoint = "sodium_init")]
    private static partial int Init();

    [LibraryImport(Library, EntryPoint = "crypto_sign_seed_keypair")]
    internal static partial int SignSeedKeypair(Span<byte> publicKey, Span<byte> secretKey, ReadOnlySpan<byte> seed);

    [LibraryImport(Library, EntryPoint = "crypto_sign_ed25519_pk_to_curve25519")]
    internal static partial int SignPublicKeyToCurve(Span<byte> curveKey, ReadOnlySpan<byte> publicKey);

    [LibraryImport(Library, EntryPoint = "crypto_sign_ed25519_sk_to_curve25519")]
    internal static partial int SignSecretKeyToCurve(Span<byte> curveKey, ReadOnlySpan<byte> secretKey);

    [LibraryImport(Library, EntryPoint = "crypto_sign_detached")]
    internal static unsafe partial int SignDetached(
        Span<byte> signature, ulong* signatureBytes, ReadOnlySpan<byte> message, ulong messageBytes,
        ReadOnlySpan<byte> secretKey);

    [LibraryImport(Library, EntryPoint = "crypto_sign_verify_detached")]
    internal static partial int SignVerifyDetached(
        ReadOnlySpan<byte> signature, ReadOnlySpan<byte> message, ulong messageBytes, ReadOnlySpan<byte> publicKey);

    [LibraryImport(Library, EntryPoint = "crypto_scalarmult_base")]
    internal static partial int ScalarmultBase(Span<byte> publicKey, ReadOnlySpan<byte> secretKey);

    [LibraryImport(Library, EntryPoint = "crypto_scalarmult")]
    internal static partial int Scalarmult(
        Span<byte> shared, ReadOnlySpan<byte> secretKey, ReadOnlySpan<byte> publicKey);
}

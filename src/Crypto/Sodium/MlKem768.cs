using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace QuilActors.Crypto.Sodium;

/// <summary>ML-KEM-768 of FIPS 203. A private key is its seed, and the caller supplies the randomness.</summary>
static partial class MlKem768
{
    public const int SeedBytes = 64;
    public const int PublicKeyBytes = 1184;
    public const int CipherBytes = 1088;
    public const int SharedBytes = 32;
    public const int CoinBytes = 32;
    const int ExpandedBytes = 2400;

    public static byte[] PublicKey(ReadOnlySpan<byte> seed)
    {
        Span<byte> expanded = stackalloc byte[ExpandedBytes];
        var publicKey = Expand(seed, expanded);
        CryptographicOperations.ZeroMemory(expanded);
        return publicKey;
    }

    /// <summary>False for a key of a wrong length or with a coefficient out of range.</summary>
    public static bool TryEncapsulate(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> coins, Span<byte> cipher, Span<byte> shared)
    {
        Lengths.Require(coins, CoinBytes, nameof(coins));
        Lengths.Require(cipher, CipherBytes, nameof(cipher));
        Lengths.Require(shared, SharedBytes, nameof(shared));
        SodiumNative.Require();
        return publicKey.Length == PublicKeyBytes && Encapsulate(cipher, shared, publicKey, coins) == 0;
    }

    /// <summary>False only for a wrong length: a changed ciphertext gives another secret.</summary>
    public static bool TryDecapsulate(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> cipher, Span<byte> shared)
    {
        Lengths.Require(shared, SharedBytes, nameof(shared));
        Span<byte> expanded = stackalloc byte[ExpandedBytes];
        Expand(seed, expanded);
        var isDone = cipher.Length == CipherBytes && Decapsulate(shared, cipher, expanded) == 0;
        CryptographicOperations.ZeroMemory(expanded);
        return isDone;
    }

    static byte[] Expand(ReadOnlySpan<byte> seed, Span<byte> expanded)
    {
        Lengths.Require(seed, SeedBytes, nameof(seed));
        SodiumNative.Require();
        var publicKey = new byte[PublicKeyBytes];
        _ = Keypair(publicKey, expanded, seed);
        return publicKey;
    }

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_kem_mlkem768_seed_keypair")]
    private static partial int Keypair(Span<byte> publicKey, Span<byte> secretKey, ReadOnlySpan<byte> seed);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_kem_mlkem768_enc_deterministic")]
    private static partial int Encapsulate(
        Span<byte> cipher, Span<byte> shared, ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> coins);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_kem_mlkem768_dec")]
    private static partial int Decapsulate(Span<byte> shared, ReadOnlySpan<byte> cipher, ReadOnlySpan<byte> secretKey);
}

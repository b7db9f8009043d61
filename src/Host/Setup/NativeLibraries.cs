using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms;

namespace QuilActors.Host.Setup;

/// <summary>Self-tests for the native libraries.</summary>
static class NativeLibraries
{
    // RFC 8032, section 7.1, test 1.
    const string Seed = "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60";
    const string PublicKey = "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a";

    /// <summary>Returns null if libsodium loads and works, otherwise a one-line cause.</summary>
    public static string? SodiumFault()
    {
        try
        {
            var made = Convert.ToHexStringLower(Ed25519.PublicKeyFromSeed(Convert.FromHexString(Seed)));
            return made != PublicKey ? "libsodium computes wrong keys"
                : !AgreesWithPlatform() ? "libsodium computes wrong MACs or ciphertexts"
                : null;
        }
        catch (Exception e) when (e is SodiumMissingException or DllNotFoundException or EntryPointNotFoundException)
        {
            return e.Message.ReplaceLineEndings(" ");
        }
    }

    /// <exception cref="EntryPointNotFoundException">The system library predates ML-KEM.</exception>
    static bool AgreesWithPlatform()
    {
        var (key, nonce) = (Convert.FromHexString(Seed), new byte[Aead.NonceBytes]);
        var text = MlKem768.PublicKey([.. key, .. key]);
        if (!Kdf.Mac(key, text, HmacSha512.SumBytes).SequenceEqual(HMACSHA512.HashData(key, text)))
            return false;
        if (!ChaCha20Poly1305.IsSupported)
            return true;
        using var platform = new ChaCha20Poly1305(key);
        var (box, read) = (new byte[text.Length + Aead.TagBytes], new byte[text.Length]);
        platform.Encrypt(nonce, text, box.AsSpan(0, text.Length), box.AsSpan(text.Length));
        return Aead.TryDecrypt(key, nonce, box, [], read) && read.SequenceEqual(text);
    }
}

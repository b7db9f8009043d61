using System.Security.Cryptography;
using System.Text;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>Passphrase encryption: a salt, then the data encrypted under an Argon2id key. Deliberately slow, so do not
/// call it in an actor's message handler.</summary>
static class PassphraseBox
{
    /// <param name="place">Associated data, which must match on decryption.</param>
    public static byte[] Close(string passphrase, ReadOnlySpan<byte> plain, ReadOnlySpan<byte> place, Entropy entropy)
    {
        var salt = entropy(Argon2id.SaltBytes);
        var key = Argon2id.Derive(Encoding.UTF8.GetBytes(passphrase), salt);
        byte[] box = [.. salt, .. Seal.Wrap(key, plain, place, entropy)];
        CryptographicOperations.ZeroMemory(key);
        return box;
    }

    /// <summary>Null if the passphrase or associated data is wrong, or the box was modified.</summary>
    public static byte[]? Open(string passphrase, ReadOnlySpan<byte> box, ReadOnlySpan<byte> place)
    {
        if (box.Length < Argon2id.SaltBytes)
            return null;
        var key = Argon2id.Derive(Encoding.UTF8.GetBytes(passphrase), box[..Argon2id.SaltBytes]);
        var plain = Seal.Unwrap(key, box[Argon2id.SaltBytes..], place);
        CryptographicOperations.ZeroMemory(key);
        return plain;
    }
}

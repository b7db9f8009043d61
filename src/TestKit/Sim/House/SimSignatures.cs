using System.Security.Cryptography;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Fake signatures that cost one hash: SHA-256(seed || message), repeated to fill 64 bytes. Verification looks
/// up the signer's seed in a registry, so a forgery never verifies.</summary>
sealed class SimSignatures : SignatureScheme
{
    const int HashBytes = 32;

    readonly Dictionary<Bytes32, byte[]> _seeds = [];
    Bytes32? _registering;

    public void Register(Bytes32 publicKey, byte[] seed) => _seeds[publicKey] = seed;

    /// <summary>Registers an account's key, whose seed is known only from what it signs with.</summary>
    public void Register(AccountKey account)
    {
        _registering = account.PublicKey;
        account.Sign(Bytes32.Zero);
        _registering = null;
    }

    public override byte[] Sign(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> message)
    {
        if (_registering is { } key)
            Register(key, seed.ToArray());
        var signature = new byte[2 * HashBytes];
        Hash(seed, message, signature);
        signature.AsSpan(0, HashBytes).CopyTo(signature.AsSpan(HashBytes));
        return signature;
    }

    public override bool Verify(
        ReadOnlySpan<byte> publicKey, ReadOnlySpan<byte> message, ReadOnlySpan<byte> signature)
    {
        if (signature.Length != 2 * HashBytes || publicKey.Length != HashBytes
            || !_seeds.TryGetValue(new Bytes32(publicKey), out var seed))
            return false;
        Span<byte> expected = stackalloc byte[HashBytes];
        Hash(seed, message, expected);
        return signature[..HashBytes].SequenceEqual(expected) && signature[HashBytes..].SequenceEqual(expected);
    }

    static void Hash(ReadOnlySpan<byte> seed, ReadOnlySpan<byte> message, Span<byte> into)
    {
        Span<byte> input = seed.Length + message.Length is var length && length <= 512
            ? stackalloc byte[512]
            : new byte[length];
        input = input[..length];
        seed.CopyTo(input);
        message.CopyTo(input[seed.Length..]);
        SHA256.HashData(input, into);
    }
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>The X3DH initial message, attached to the initiator's messages until it gets a reply.</summary>
/// <param name="Key">The ephemeral X25519 key.</param>
/// <param name="OneTimeId">0 for none.</param>
sealed record Hello(Suite Suite, Bytes32 Key, uint PreKeyId, uint OneTimeId, ReadOnlyMemory<byte> KemCipher)
    : ICanonical<Hello>
{
    /// <summary>The id of the resulting ratchet.</summary>
    public UInt128 RatchetId
        => BinaryPrimitives.ReadUInt128BigEndian(Kdf.Hash("qa/sid/v1\0"u8, Key.ToArray()).ToArray());

    public void Write(CanonicalWriter writer)
    {
        writer.U16((ushort)Suite);
        writer.B32(Key);
        writer.U32(PreKeyId);
        writer.U32(OneTimeId);
        writer.Bytes(KemCipher.Span);
    }

    public static Hello Read(ref CanonicalReader reader) => new(
        (Suite)reader.U16(), reader.B32(), reader.U32(), reader.U32(), reader.Bytes(MlKem768.CipherBytes).ToArray());
}

/// <summary>X3DH with ML-KEM: key agreement with a peer that may be offline. The initiator signs nothing.</summary>
static class Handshake
{
    const int Key = Kdf.KeyBytes;

    /// <summary>The supported suites, the strongest last.</summary>
    public static IReadOnlyList<Suite> Suites { get; } = [Suite.Qa1, Suite.Qa1Pq];

    /// <returns>Null on success.</returns>
    public static CommsError? Call(
        IdentityKeys self, PreKeyBundle bundle, OneTimeKey? oneTime, Entropy entropy, Instant now,
        out (Ratchet Ratchet, Hello Hello) call)
    {
        call = default;
        if (!bundle.IsSigned())
            return CommsError.BadSignature;
        if (bundle.ExpiryMilliseconds <= now.UnixMilliseconds)
            return CommsError.UnknownPrekey;
        var suite = Suites.LastOrDefault(bundle.Suites.Contains);
        if (suite == default)
            return CommsError.UnknownSuite;
        using var once = AgreementKey.Create(entropy);
        using var secrets = new Secrets();
        var cipher = new byte[suite == Suite.Qa1Pq ? MlKem768.CipherBytes : 0];
        var isAgreed = self.Agreement.TryAgree(bundle.Key, secrets.Next())
            && once.TryAgree(bundle.Identity.AgreementKey, secrets.Next())
            && once.TryAgree(bundle.Key, secrets.Next())
            && (oneTime is null || once.TryAgree(oneTime.Key, secrets.Next()))
            && (suite == Suite.Qa1
                || MlKem768.TryEncapsulate(bundle.KemKey.Span, entropy(MlKem768.CoinBytes), cipher, secrets.Next()));
        if (!isAgreed)
            return CommsError.BadKey;
        var hello = new Hello(suite, once.Public, bundle.Id, oneTime?.Id ?? 0, cipher);
        var binding = BindingOf(self.Record, bundle.Identity, bundle.Suites, hello);
        call = (Ratchet.ForInitiator(suite, hello.RatchetId, binding, secrets.Derive(binding), bundle.Key, entropy),
            hello);
        return null;
    }

    /// <summary>Null for an invalid key. Only decrypting the first message confirms the shared secret.</summary>
    internal static Ratchet? Answer(
        IdentityKeys self, IdentityRecord caller, Hello hello, AgreementKey preKey, ReadOnlySpan<byte> kemSeed,
        AgreementKey? oneTime)
    {
        using var secrets = new Secrets();
        var isAgreed = preKey.TryAgree(caller.AgreementKey, secrets.Next())
            && self.Agreement.TryAgree(hello.Key, secrets.Next())
            && preKey.TryAgree(hello.Key, secrets.Next())
            && (oneTime is null || oneTime.TryAgree(hello.Key, secrets.Next()))
            && (hello.Suite == Suite.Qa1 || MlKem768.TryDecapsulate(kemSeed, hello.KemCipher.Span, secrets.Next()));
        var binding = BindingOf(caller, self.Record, Suites, hello);
        return isAgreed
            ? Ratchet.ForResponder(hello.Suite, hello.RatchetId, binding, secrets.Derive(binding), preKey) : null;
    }

    // Binds the offered suites, to prevent a downgrade, and the initiator's key exactly as sent: adding a small-order
    // point to it would give the same secrets under a new id.
    static Bytes32 BindingOf(IdentityRecord caller, IdentityRecord called, IReadOnlyList<Suite> offered, Hello hello)
        => Kdf.Hash([], Fields.Join(writer =>
        {
            caller.Write(writer);
            called.Write(writer);
            PreKeyBundle.WriteSuites(writer, offered);
            hello.Write(writer);
        }));

    /// <summary>32 bytes of 0xff, up to five shared secrets, and the three keys derived from them.</summary>
    sealed class Secrets : IDisposable
    {
        readonly byte[] _bytes = new byte[9 * Key];
        int _count = 1;

        public Span<byte> Next() => _bytes.AsSpan(Key * _count++, Key);

        public Span<byte> Derive(Bytes32 binding)
        {
            _bytes.AsSpan(0, Key).Fill(0xff);
            var keys = _bytes.AsSpan(6 * Key);
            HKDF.DeriveKey(HashAlgorithmName.SHA512, _bytes.AsSpan(0, Key * _count), keys, new byte[64],
                [.. "qa/x3dh/v1\0"u8, .. binding.ToArray()]);
            return keys;
        }

        public void Dispose() => CryptographicOperations.ZeroMemory(_bytes);
    }
}

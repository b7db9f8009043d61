using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Crypto.Sodium;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>A decrypted message.</summary>
readonly record struct Plaintext(byte Type, byte[] Data);

/// <summary>QA1: the Double Ratchet with header encryption. Each message has its own key, and each change of direction
/// mixes a new X25519 secret into the root key. A rejected message changes no state.
/// <code>version 1 | suite 2 | nonce 24 | header 40 + 16 | padded body + 16</code></summary>
sealed class Ratchet
{
    public const int OverheadBytes = BodyAt + Aead.TagBytes;

    /// <summary>The most message keys that one message may skip in a chain.</summary>
    public const int SkipMax = 1_000;

    const byte Version = 1;
    const int Key = Kdf.KeyBytes;
    const int NonceAt = 3;
    const int HeaderAt = NonceAt + Aead.LongNonceBytes;
    const int HeaderBytes = Bytes32.Length + 2 * sizeof(uint);
    const int BodyAt = HeaderAt + HeaderBytes + Aead.TagBytes;

    // Pinned, so that the collector leaves no copy of a key that was overwritten.
    readonly byte[] _keys = GC.AllocateArray<byte>(7 * Key, pinned: true);
    readonly SkippedKeys _skipped = new();
    readonly Bytes32 _binding;
    AgreementKey _own;
    Bytes32 _theirs;
    uint _received, _sentBefore;

    Ratchet(Suite suite, UInt128 id, Bytes32 binding, AgreementKey own)
        => (Suite, Id, _binding, _own) = (suite, id, binding, own);

    public Suite Suite { get; }

    /// <summary>The same at both ends.</summary>
    public UInt128 Id { get; }

    /// <summary>The number of Diffie-Hellman ratchet steps.</summary>
    public uint Turns { get; private set; }

    /// <summary>Messages sent since the last such step.</summary>
    public uint Sent { get; private set; }

    public int SkippedKeys => _skipped.Count;

    Span<byte> Root => _keys.AsSpan(0, Key);

    Span<byte> SendChain => _keys.AsSpan(Key, Key);

    Span<byte> NextSendHeader => _keys.AsSpan(2 * Key, Key);

    Span<byte> SendHeader => _keys.AsSpan(3 * Key, Key);

    Span<byte> ReceiveChain => _keys.AsSpan(4 * Key, Key);

    Span<byte> NextReceiveHeader => _keys.AsSpan(5 * Key, Key);

    Span<byte> ReceiveHeader => _keys.AsSpan(6 * Key, Key);

    /// <param name="secret">From the handshake: root key, initiator's header key, responder's header key.</param>
    /// <param name="binding">The hash of both identities and the handshake's parameters.</param>
    internal static Ratchet ForInitiator(
        Suite suite, UInt128 id, Bytes32 binding, ReadOnlySpan<byte> secret, Bytes32 preKey, Entropy entropy)
    {
        var ratchet = new Ratchet(suite, id, binding, AgreementKey.Create(entropy)) { _theirs = preKey };
        secret[..Key].CopyTo(ratchet.Root);
        secret[Key..(2 * Key)].CopyTo(ratchet.NextSendHeader);
        secret[(2 * Key)..].CopyTo(ratchet.NextReceiveHeader);
        ratchet.BeginSendChain();
        return ratchet;
    }

    /// <summary>The responder's ratchet. It can send only after decrypting a message.</summary>
    internal static Ratchet ForResponder(
        Suite suite, UInt128 id, Bytes32 binding, ReadOnlySpan<byte> secret, AgreementKey preKey)
    {
        var ratchet = new Ratchet(suite, id, binding, preKey.Copy());
        secret[..Key].CopyTo(ratchet.Root);
        secret[Key..(2 * Key)].CopyTo(ratchet.NextReceiveHeader);
        secret[(2 * Key)..].CopyTo(ratchet.NextSendHeader);
        return ratchet;
    }

    /// <param name="data">At most <see cref="Padding.DataBytesMax"/>.</param>
    public byte[] Encrypt(byte type, ReadOnlySpan<byte> data, Entropy entropy)
    {
        Invariant.Require(!_theirs.IsZero, "the responder decrypts a message before it sends one");
        Invariant.Require(data.Length <= Padding.DataBytesMax, "long data is split before it is encrypted");
        var message = new byte[OverheadBytes + Padding.SizeOf(data.Length)];
        var bytes = message.AsSpan();
        bytes[0] = Version;
        BinaryPrimitives.WriteUInt16BigEndian(bytes[1..], (ushort)Suite);
        entropy(Aead.LongNonceBytes).CopyTo(bytes[NonceAt..]);
        Span<byte> header = stackalloc byte[HeaderBytes];
        _own.Public.CopyTo(header);
        BinaryPrimitives.WriteUInt32BigEndian(header[Bytes32.Length..], _sentBefore);
        BinaryPrimitives.WriteUInt32BigEndian(header[^sizeof(uint)..], Sent++);
        Aead.Encrypt(SendHeader, bytes[NonceAt..HeaderAt], header, bytes[..NonceAt], bytes[HeaderAt..BodyAt]);

        Span<byte> key = stackalloc byte[Key];
        Kdf.Step(SendChain, key);
        var padded = bytes[BodyAt..^Aead.TagBytes];
        Padding.Write(type, data, padded);
        Aead.Encrypt(key, BodyNonce(bytes), padded, Bound(bytes, stackalloc byte[Key + BodyAt]), bytes[BodyAt..]);
        CryptographicOperations.ZeroMemory(key);
        return message;
    }

    /// <returns>Null on success, after which the message key is erased.</returns>
    public CommsError? Decrypt(ReadOnlySpan<byte> message, Entropy entropy, Instant now, out Plaintext plain)
    {
        plain = default;
        if (message.Length > OverheadBytes + Padding.PaddedBytesMax)
            return CommsError.TooLarge;
        if (!Padding.IsSize(message.Length - OverheadBytes))
            return CommsError.BadHeader;
        if (message[0] != Version || BinaryPrimitives.ReadUInt16BigEndian(message[1..]) != (ushort)Suite)
            return CommsError.UnknownSuite;
        var current = Turns > 0 ? OpenHeader(ReceiveHeader, message) : null;
        if (current is { } header && header.Number >= _received)
            return header.Key == _theirs ? ReadOn(header, message, now, out plain) : CommsError.BadHeader;
        if (OpenHeader(NextReceiveHeader, message) is { } next)
            return ReadAndTurn(next, message, entropy, now, out plain);
        foreach (var chain in _skipped.Chains)
        {
            if (OpenHeader(chain.HeaderKey, message) is not { } late)
                continue;
            if (!chain.Keys.TryGetValue(late.Number, out var key))
                return CommsError.Replay;
            if (!TryOpenBody(key, message, out plain))
                return CommsError.BadBody;
            _skipped.Erase(chain, late.Number);
            return null;
        }
        return current is null ? CommsError.BadHeader : CommsError.Replay;
    }

    /// <summary>Erases skipped message keys that are older than a week.</summary>
    public void Expire(Instant now) => _skipped.Expire(Turns, now);

    public void Wipe()
    {
        CryptographicOperations.ZeroMemory(_keys);
        _own.Dispose();
        Expire(new Instant(long.MaxValue));
    }

    /// <summary>Includes all secrets.</summary>
    public void Write(CanonicalWriter writer)
    {
        writer.U16((ushort)Suite);
        writer.U128(Id);
        writer.B32(_binding);
        _own.Write(writer);
        writer.B32(_theirs);
        foreach (var count in (ReadOnlySpan<uint>)[Turns, Sent, _received, _sentBefore])
            writer.U32(count);
        writer.Raw(_keys);
        _skipped.Write(writer);
    }

    public static Ratchet Read(ref CanonicalReader reader)
    {
        var ratchet = new Ratchet((Suite)reader.U16(), reader.U128(), reader.B32(), AgreementKey.Read(ref reader))
        {
            _theirs = reader.B32(),
            Turns = reader.U32(),
            Sent = reader.U32(),
            _received = reader.U32(),
            _sentBefore = reader.U32(),
        };
        reader.Raw(ratchet._keys.Length).CopyTo(ratchet._keys);
        ratchet._skipped.Read(ref reader);
        return ratchet;
    }

    CommsError? ReadOn(Header header, ReadOnlySpan<byte> message, Instant now, out Plaintext plain)
    {
        plain = default;
        if (header.Number - _received > SkipMax)
            return CommsError.TooFarAhead;
        if (TryAdvance(ReceiveChain, header.Number - _received, message, out plain) is not { } passed)
            return CommsError.BadBody;
        _skipped.Add(Turns, ReceiveHeader, _received, passed, now);
        _received = header.Number + 1;
        return null;
    }

    CommsError? ReadAndTurn(
        Header header, ReadOnlySpan<byte> message, Entropy entropy, Instant now, out Plaintext plain)
    {
        plain = default;
        if (header.Before < _received || (Turns == 0 && header.Before > 0))
            return CommsError.BadHeader;
        if (header.Before - _received > SkipMax || header.Number > SkipMax)
            return CommsError.TooFarAhead;
        Span<byte> next = stackalloc byte[3 * Key];
        if (!TryMix(header.Key, next))
            return CommsError.BadKey;
        var passed = TryAdvance(next[Key..(2 * Key)], header.Number, message, out plain);
        if (passed is not null)
        {
            _skipped.Add(Turns, ReceiveHeader, _received, Pass(ReceiveChain, header.Before - _received), now);
            NextReceiveHeader.CopyTo(ReceiveHeader);
            Take(next, ReceiveChain, NextReceiveHeader);
            (_theirs, _received, Turns) = (header.Key, header.Number + 1, Turns + 1);
            _skipped.Add(Turns, ReceiveHeader, 0, passed, now);
            Expire(now);
            _own.Dispose();
            _own = AgreementKey.Create(entropy);
            BeginSendChain();
        }
        CryptographicOperations.ZeroMemory(next);
        return passed is null ? CommsError.BadBody : null;
    }

    void BeginSendChain()
    {
        Span<byte> next = stackalloc byte[3 * Key];
        Invariant.Require(TryMix(_theirs, next), "key agreement succeeds with a key that was already validated");
        NextSendHeader.CopyTo(SendHeader);
        Take(next, SendChain, NextSendHeader);
        CryptographicOperations.ZeroMemory(next);
        (_sentBefore, Sent) = (Sent, 0);
    }

    /// <summary>Derives the next root key, a chain key, and the header key of the chain after that.</summary>
    bool TryMix(Bytes32 theirs, Span<byte> next)
    {
        Span<byte> shared = stackalloc byte[Key];
        if (!_own.TryAgree(theirs, shared))
            return false;
        HKDF.DeriveKey(HashAlgorithmName.SHA512, shared, next, Root, "qa/dr/root/v1\0"u8);
        CryptographicOperations.ZeroMemory(shared);
        return true;
    }

    void Take(ReadOnlySpan<byte> next, Span<byte> chain, Span<byte> nextHeader)
    {
        next[..Key].CopyTo(Root);
        next[Key..(2 * Key)].CopyTo(chain);
        next[(2 * Key)..].CopyTo(nextHeader);
    }

    /// <summary>Advances a copy of the chain to the message, and commits it only if the body decrypts.</summary>
    /// <returns>The skipped message keys; null if decryption fails.</returns>
    byte[][]? TryAdvance(Span<byte> chain, uint skips, ReadOnlySpan<byte> message, out Plaintext plain)
    {
        Span<byte> keys = stackalloc byte[2 * Key];
        chain.CopyTo(keys);
        var passed = Pass(keys[..Key], skips);
        Kdf.Step(keys[..Key], keys[Key..]);
        var isOpen = TryOpenBody(keys[Key..], message, out plain);
        if (isOpen)
            keys[..Key].CopyTo(chain);
        else
            Array.ForEach(passed, static key => CryptographicOperations.ZeroMemory(key));
        CryptographicOperations.ZeroMemory(keys);
        return isOpen ? passed : null;
    }

    static byte[][] Pass(Span<byte> chain, uint count)
    {
        var keys = count == 0 ? [] : new byte[count][];
        for (var i = 0; i < keys.Length; i++)
            Kdf.Step(chain, keys[i] = new byte[Key]);
        return keys;
    }

    static Header? OpenHeader(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message)
    {
        Span<byte> header = stackalloc byte[HeaderBytes];
        if (!Aead.TryDecrypt(key, message[NonceAt..HeaderAt], message[HeaderAt..BodyAt], message[..NonceAt], header))
            return null;
        var reader = new CanonicalReader(header);
        return new Header(reader.B32(), reader.U32(), reader.U32());
    }

    bool TryOpenBody(ReadOnlySpan<byte> key, ReadOnlySpan<byte> message, out Plaintext plain)
    {
        Span<byte> padded = stackalloc byte[message.Length - OverheadBytes];
        var bound = Bound(message, stackalloc byte[Key + BodyAt]);
        plain = Aead.TryDecrypt(key, BodyNonce(message), message[BodyAt..], bound, padded)
            && Padding.TryRead(padded, out var type, out var data) ? new Plaintext(type, data.ToArray()) : default;
        CryptographicOperations.ZeroMemory(padded);
        return plain.Data is not null;
    }

    // A zero nonce would suffice for single-use keys, but restoring a backup can reuse a key.
    static ReadOnlySpan<byte> BodyNonce(ReadOnlySpan<byte> message) => message.Slice(NonceAt, Aead.NonceBytes);

    Span<byte> Bound(scoped ReadOnlySpan<byte> message, Span<byte> bound)
    {
        _binding.CopyTo(bound);
        message[..BodyAt].CopyTo(bound[Bytes32.Length..]);
        return bound;
    }

    /// <param name="Before">How many messages the sender's last chain had.</param>
    readonly record struct Header(Bytes32 Key, uint Before, uint Number);
}

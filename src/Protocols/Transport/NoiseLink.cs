using System.Buffers;
using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Transport;

/// <summary>The Noise layer: three handshake messages, then encrypted frames, each <c>u16 length ||
/// message</c>.</summary>
sealed class NoiseLink : IDisposable
{
    const int LengthBytes = 2;
    const string HandshakeFault = "Noise handshake failed";

    readonly NoiseHandshake _handshake;
    readonly byte[] _payload;
    readonly bool _dialler;
    NoiseCipher? _send, _receive;
    int _sent;

    internal NoiseLink(bool dialler, ConnectionIdentity identity, ReadOnlySpan<byte> ephemeral)
    {
        _handshake = new NoiseHandshake(dialler, identity.NoiseStatic, ephemeral);
        _payload = identity.Payload;
        _dialler = dialler;
    }

    internal PublicKey? Remote { get; private set; }

    internal ReadOnlyMemory<byte> RemoteStatic => _handshake.RemoteStatic;

    /// <summary>Muxers the peer named in its payload.</summary>
    internal IReadOnlyList<string> RemoteMuxers { get; private set; } = [];

    internal bool IsSecured => _send is not null;

    /// <summary>The send nonces are exhausted.</summary>
    internal bool IsSpent => _send is { IsSpent: true };

    /// <summary>Takes one whole frame without its length.</summary>
    internal static bool TryTakeFrame(ref ReadOnlySequence<byte> input, out ReadOnlySequence<byte> frame)
    {
        frame = default;
        Span<byte> prefix = stackalloc byte[LengthBytes];
        if (input.Length < LengthBytes)
            return false;
        input.Slice(0, LengthBytes).CopyTo(prefix);
        var bytes = BinaryPrimitives.ReadUInt16BigEndian(prefix);
        if (input.Length < LengthBytes + bytes)
            return false;
        frame = input.Slice(LengthBytes, bytes);
        input = input.Slice(LengthBytes + bytes);
        return true;
    }

    /// <summary>Reads a handshake message. All but the first carry the peer's identity.</summary>
    internal bool TryRead(ReadOnlySpan<byte> message, [NotNullWhen(false)] out string? fault)
    {
        fault = HandshakeFault;
        if (_handshake.IsMyTurn || !_handshake.TryRead(message, out var payload))
            return false;
        fault = null;
        if (_handshake.RemoteStatic.IsEmpty)
            return true;
        if (!NoiseIdentity.TryRead(payload, _handshake.RemoteStatic.Span, out var key, out var muxers, out fault))
            return false;
        (Remote, RemoteMuxers) = (key, muxers);
        return true;
    }

    /// <summary>Writes our handshake message if it is our turn, and derives the ciphers after the last one.</summary>
    internal bool TryAnswer(IBufferWriter<byte> output, [NotNullWhen(false)] out string? fault)
    {
        fault = null;
        if (_handshake.IsMyTurn)
        {
            var message = new ArrayBufferWriter<byte>(256);
            if (!_handshake.TryWrite(_sent++ == 0 && _dialler ? [] : _payload, message))
            {
                fault = HandshakeFault;
                return false;
            }
            BinaryPrimitives.WriteUInt16BigEndian(output.GetSpan(LengthBytes), (ushort)message.WrittenCount);
            output.Advance(LengthBytes);
            output.Write(message.WrittenSpan);
        }
        if (!_handshake.IsComplete)
            return true;
        (_send, _receive) = _handshake.Split();
        _handshake.Dispose();
        return true;
    }

    /// <summary>False for a forged or corrupt frame.</summary>
    /// <param name="buffer">Receives the plaintext; it may start with the frame itself.</param>
    internal bool TryUnseal(ReadOnlySpan<byte> frame, Span<byte> buffer, out ReadOnlySpan<byte> plain)
    {
        plain = default;
        if (!_receive!.TryDecrypt(frame, buffer))
            return false;
        plain = buffer[..(frame.Length - NoiseCipher.TagBytes)];
        return true;
    }

    /// <summary>The part of the output that holds a frame's plaintext before in-place encryption.</summary>
    internal static Span<byte> Plaintext(Span<byte> output)
        => output.Slice(LengthBytes, TransportLimits.NoisePlaintextBytesMax);

    /// <summary>Encrypts this many bytes of <see cref="Plaintext"/> in place; returns the frame's wire
    /// length.</summary>
    internal int Seal(int bytes, Span<byte> output)
    {
        BinaryPrimitives.WriteUInt16BigEndian(output, (ushort)(bytes + NoiseCipher.TagBytes));
        _send!.Encrypt(output.Slice(LengthBytes, bytes), output[LengthBytes..]);
        return LengthBytes + bytes + NoiseCipher.TagBytes;
    }

    public void Dispose()
    {
        _handshake.Dispose();
        _send?.Dispose();
        _receive?.Dispose();
    }
}

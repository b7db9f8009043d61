using System.Diagnostics.CodeAnalysis;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Transport;

/// <summary>Splits a stream into messages of <c>uvarint length || bytes</c>. An excessive length fails before any
/// allocation, and memory grows with the bytes received, not with those announced.</summary>
sealed class DelimitedReader(int bytesMax)
{
    const int FirstAllocationBytes = 16 * 1024;

    /// <summary>The buffer is at most this many times the bytes received, so a file block that arrives in full frames
    /// needs only one allocation.</summary>
    const int Growth = 20;

    /// <summary>The bytes of a block that must arrive before it gets a pooled buffer.</summary>
    const int LentFromBytes = LentBytes.Length / Growth;

    readonly byte[] _prefix = new byte[Uvarint.BytesMax];
    byte[] _body = [];
    LentBytes? _lent;
    bool _hasLength;
    int _prefixBytes, _filled, _length;

    /// <summary>Why nothing more can be read; null while all is well.</summary>
    public string? Fault { get; private set; }

    /// <summary>Whether a message has begun and not ended.</summary>
    public bool IsInside => _prefixBytes > 0;

    /// <summary>Takes bytes from the front of <paramref name="input"/>; true with one whole message. Call until
    /// false.</summary>
    public bool TryRead(ref ReadOnlySpan<byte> input, [NotNullWhen(true)] out byte[]? message)
    {
        message = TryFill(ref input, mayLend: false) ? _body : null;
        if (message is not null)
            BeginNext();
        return message is not null;
    }

    /// <summary>The same, but uses a pooled buffer for a message of about the size of a file block.</summary>
    /// <param name="input">The received bytes.</param>
    /// <param name="message">One whole message.</param>
    /// <param name="lent">The pooled buffer, which the caller returns; null if the message is not pooled.</param>
    public bool TryRead(ref ReadOnlySpan<byte> input, out ReadOnlyMemory<byte> message, out LentBytes? lent)
    {
        (message, lent) = (default, null);
        if (!TryFill(ref input, mayLend: true))
            return false;
        (message, lent) = (_lent is null ? _body : _lent.Memory[.._length], _lent);
        BeginNext();
        return true;
    }

    bool TryFill(ref ReadOnlySpan<byte> input, bool mayLend)
    {
        while (!_hasLength)
        {
            if (Fault is not null || input.IsEmpty)
                return false;
            TakePrefix(input[0]);
            input = input[1..];
        }
        var part = Math.Min(_length - _filled, input.Length);
        input[..part].CopyTo(Room(part, mayLend)[_filled..]);
        _filled += part;
        input = input[part..];
        return _filled == _length;
    }

    void BeginNext()
    {
        (_body, _lent, _hasLength) = ([], null, false);
        _prefixBytes = _filled = 0;
    }

    void TakePrefix(byte value)
    {
        _prefix[_prefixBytes++] = value;
        switch (Uvarint.Read(_prefix.AsSpan(0, _prefixBytes), out var length, out _))
        {
            case UvarintStatus.NeedMore:
                return;
            case UvarintStatus.Done when length <= (ulong)bytesMax:
                _length = (int)length;
                _hasLength = true;
                return;
            case UvarintStatus.Done:
                Fault = $"message of {length} bytes, over {bytesMax}";
                return;
            default:
                Fault = "malformed length";
                return;
        }
    }

    /// <summary>Grows the buffer for this part. It need not be cleared, since only full messages are
    /// returned.</summary>
    Span<byte> Room(int part, bool mayLend)
    {
        var needed = _filled + part;
        if (_lent is not null || needed <= _body.Length)
            return _lent is null ? _body : _lent.Memory.Span;
        if (mayLend && _length is > LentBytes.Length / 2 and <= LentBytes.Length)
        {
            if (needed >= LentFromBytes)
            {
                _lent = LentBytes.Take();
                _body.AsSpan(0, _filled).CopyTo(_lent.Memory.Span);
                _body = [];
                return _lent.Memory.Span;
            }
            return Grow(LentFromBytes);
        }
        return Grow((int)Math.Min(_length, Math.Max(FirstAllocationBytes, (long)Growth * needed)));
    }

    byte[] Grow(int bytes)
    {
        var larger = GC.AllocateUninitializedArray<byte>(bytes);
        _body.AsSpan(0, _filled).CopyTo(larger);
        return _body = larger;
    }
}

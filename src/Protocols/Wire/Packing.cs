using System.Buffers;
using System.Buffers.Binary;

namespace QuilActors.Protocols.Wire;

/// <summary>Deterministic LZ77 compression in the style of LZ4, with a preset dictionary of ids, keys and names. The
/// format is the data length (u32), then sequences of: token u8, literals, distance u16, extra match length. The
/// token's high nibble is the literal count and its low nibble the match length - 4; a nibble of 15 is extended by
/// adding bytes up to the first that is not 255. The last sequence ends after its literals. Matches refer to the
/// dictionary followed by the output so far.</summary>
/// <remarks>.NET's compressors accept no dictionary, and an event is too short to compress well without one.</remarks>
static class Packing
{
    const int MatchMin = 4;
    const int HalfMax = 15;
    const int TriesMax = 32;
    const int HashBits = 12;

    /// <summary>For data that fills the window, whose chains would be long and mostly collisions.</summary>
    const int LargeTriesMax = 8, LargeHashBits = 15;

    const int Window = 1 << 16;

    /// <param name="data">The data to compress.</param>
    /// <param name="known">The dictionary, under 32 KiB. <see cref="TryUnpack"/> needs the same one.</param>
    public static byte[] Pack(ReadOnlySpan<byte> data, ReadOnlySpan<byte> known)
    {
        Invariant.Require(known.Length < Window / 2, "the dictionary is smaller than half of the window");
        byte[] all = [.. known, .. data];
        using var places = new HashChains(all);
        for (var i = 0; i < known.Length; i++)
            places.Add(i);
        var output = new List<byte>(data.Length / 2 + 16);
        Span<byte> length = stackalloc byte[4];
        BinaryPrimitives.WriteUInt32BigEndian(length, (uint)data.Length);
        output.AddRange(length);
        var (literals, at) = (known.Length, known.Length);
        while (at < all.Length)
        {
            var (from, matched) = places.Find(at);
            if (matched < MatchMin)
            {
                places.Add(at++);
                continue;
            }
            Write(output, all.AsSpan(literals..at), matched - MatchMin);
            output.Add((byte)((at - from) >> 8));
            output.Add((byte)(at - from));
            WriteRest(output, matched - MatchMin);
            places.AddMatch(at, matched);
            literals = at += matched;
        }
        if (literals < all.Length)
            Write(output, all.AsSpan(literals..), 0);
        return [.. output];
    }

    /// <summary>False if the input is malformed or expands beyond the limit.</summary>
    public static bool TryUnpack(
        ReadOnlySpan<byte> packed, ReadOnlySpan<byte> known, int bytesMax, out byte[] data)
    {
        var reader = new CanonicalReader(packed);
        var length = reader.U32();
        data = [];
        if (reader.Failed || length > (uint)bytesMax)
            return false;
        var output = new byte[length];
        var at = 0;
        while (at < output.Length && !reader.Failed)
        {
            var token = reader.U8();
            var literals = ReadRest(ref reader, token >> 4);
            if (literals > output.Length - at)
                return false;
            reader.Raw(literals).CopyTo(output.AsSpan(at));
            at += literals;
            if (at == output.Length)
                break;
            var from = at - reader.U16();
            var matched = ReadRest(ref reader, token & HalfMax) + MatchMin;
            if (from >= at || from < -known.Length || matched > output.Length - at)
                return false;
            for (var end = at + matched; at < end; at++, from++)
                output[at] = from < 0 ? known[known.Length + from] : output[from];
        }
        data = output;
        return reader.Complete;
    }

    static void Write(List<byte> output, ReadOnlySpan<byte> literals, int rest)
    {
        output.Add((byte)(Math.Min(literals.Length, HalfMax) << 4 | Math.Min(rest, HalfMax)));
        WriteRest(output, literals.Length);
        output.AddRange(literals);
    }

    static void WriteRest(List<byte> output, int number)
    {
        if (number < HalfMax)
            return;
        for (number -= HalfMax; number >= byte.MaxValue; number -= byte.MaxValue)
            output.Add(byte.MaxValue);
        output.Add((byte)number);
    }

    // Each input byte adds at most 255, so this does not overflow.
    static int ReadRest(ref CanonicalReader reader, int half)
    {
        if (half < HalfMax)
            return half;
        var number = half;
        byte more;
        do
        {
            more = reader.U8();
            number += more;
        }
        while (more == byte.MaxValue);
        return number;
    }

    /// <summary>Hash chains of the earlier positions of each four-byte sequence, newest first.</summary>
    readonly ref struct HashChains
    {
        readonly ReadOnlySpan<byte> _all;
        readonly int[] _rented;
        readonly Span<int> _newest, _before;
        readonly int _bits, _triesMax;

        // The tables are larger than most events, so they are pooled.
        public HashChains(ReadOnlySpan<byte> all)
        {
            _all = all;
            (_bits, _triesMax) = all.Length < Window ? (HashBits, TriesMax) : (LargeHashBits, LargeTriesMax);
            _rented = ArrayPool<int>.Shared.Rent((1 << _bits) + Math.Min(all.Length, Window));
            _newest = _rented.AsSpan(0, 1 << _bits);
            _before = _rented.AsSpan(1 << _bits);
            _newest.Fill(-1);
        }

        public void Dispose() => ArrayPool<int>.Shared.Return(_rented);

        public void Add(int place)
        {
            if (place + MatchMin > _all.Length)
                return;
            ref var newest = ref _newest[HashOf(place)];
            _before[place & (Window - 1)] = newest;
            newest = place;
        }

        /// <summary>Large data indexes only the ends of a match, whose middle has occurred before.</summary>
        public void AddMatch(int place, int length)
        {
            for (var i = 0; i < length; i++)
            {
                if (i == MatchMin && _all.Length >= Window)
                    i = Math.Max(i, length - MatchMin);
                Add(place + i);
            }
        }

        /// <summary>The longest earlier match for the bytes at this position.</summary>
        public (int From, int Length) Find(int place)
        {
            var best = (From: 0, Length: 0);
            if (place + MatchMin > _all.Length)
                return best;
            var from = _newest[HashOf(place)];
            for (var tries = 0; tries < _triesMax && from >= 0 && place - from < Window; tries++)
            {
                // A longer match must also match the byte just after the best match so far.
                if (place + best.Length < _all.Length && _all[from + best.Length] == _all[place + best.Length]
                    && _all[from..].CommonPrefixLength(_all[place..]) is var length && length > best.Length)
                    best = (from, length);
                from = _before[from & (Window - 1)];
            }
            return best;
        }

        int HashOf(int place)
            => (int)(BinaryPrimitives.ReadUInt32LittleEndian(_all[place..]) * 2654435761u >> (32 - _bits));
    }
}

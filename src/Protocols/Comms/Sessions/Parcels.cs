using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Sessions;

/// <summary>Splits a packet into fixed-size mix boxes and reassembles it. Each box is encrypted separately, so they are
/// unlinkable.
/// <code>id 16 | index 1 | count 1 | length 4 | bytes | zeros</code></summary>
sealed class Parcels(AgreementKey own, int boxBytes)
{
    /// <summary>The most partly received packets; the oldest is evicted.</summary>
    public const int BegunMax = 256;

    /// <summary>The replay window. Anyone could resubmit a box from an earlier batch to see who answers.</summary>
    const int DoneMax = 16_384;

    const int IdBytes = 16;
    const int HeadBytes = IdBytes + 2 + sizeof(uint);

    readonly OrderedDictionary<(UInt128 Id, int Count), byte[]?[]> _begun = [];
    readonly Queue<UInt128> _done = [];

    int ShareBytes => boxBytes - Seal.OverheadBytes - HeadBytes;

    /// <summary>Returns no boxes if the key is invalid.</summary>
    public IReadOnlyList<byte[]> Pack(Bytes32 recipient, byte[] packet, Entropy entropy)
    {
        var (id, shares) = (entropy(IdBytes), packet.Chunk(ShareBytes).ToList());
        return [.. shares.Select((share, index) => Seal.To(recipient, Fields.Join(writer =>
        {
            writer.Raw(id);
            writer.U8((byte)index);
            writer.U8((byte)shares.Count);
            writer.Bytes(share);
            writer.Raw(new byte[ShareBytes - share.Length]);
        }), entropy)).OfType<byte[]>()];
    }

    /// <summary>The packet that this box completes; else null.</summary>
    public byte[]? Unpack(ReadOnlySpan<byte> box)
    {
        var reader = new CanonicalReader(Seal.Open(own, box));
        var (id, index, count, share) = (reader.U128(), reader.U8(), reader.U8(), reader.Bytes(ShareBytes).ToArray());
        if (reader.Failed || index >= count || (count - 1) * ShareBytes >= PacketCodec.BytesMax || _done.Contains(id))
            return null;
        if (!_begun.Remove((id, count), out var shares))
            shares = new byte[count][];
        shares[index] = share;
        if (!shares.Contains(null))
        {
            if (_done.Count == DoneMax)
                _done.Dequeue();
            _done.Enqueue(id);
            return [.. shares.SelectMany(static one => one!)];
        }
        if (_begun.Count == BegunMax)
            _begun.RemoveAt(0);
        _begun.Add((id, count), shares);
        return null;
    }
}

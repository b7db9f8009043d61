using System.Security.Cryptography;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Chain;

/// <summary>The chain's local snapshot, taken when a frame became the head. Recovery builds the reel from that
/// frame.</summary>
/// <param name="Genesis">Selector of frame 0.</param>
/// <param name="Root">The frame.</param>
/// <param name="Row">Its number in the journal.</param>
/// <param name="Proposals">This node's frames with a higher number. They are on other branches, since the root has no
/// children yet.</param>
sealed record ChainSnapshot(Bytes32 Genesis, FrameNode Root, long Row, IReadOnlyList<Frame> Proposals)
    : ICanonical<ChainSnapshot>
{
    /// <summary>A node may have proposed on several parents of the same height.</summary>
    const int ProposalsMax = 2 * ConsensusLimits.ReelFrames;

    public void Write(CanonicalWriter writer)
    {
        writer.B32(Genesis);
        Root.Write(writer);
        writer.I64(Row);
        writer.Count(Proposals.Count);
        foreach (var frame in Proposals)
            frame.Write(writer);
    }

    public static ChainSnapshot Read(ref CanonicalReader reader)
    {
        var (genesis, root, row) = (reader.B32(), FrameNode.Read(ref reader), reader.I64());
        var proposals = reader.List(ProposalsMax, FrameLimits.SignatureBytes, static (ref r) => Frame.Read(ref r));
        return new ChainSnapshot(genesis, root, row, proposals);
    }
}

/// <summary>Prefixes a snapshot with its SHA-256, and verifies that and the roots on reading. Headers commit to only
/// part of the state, and continuing from a wrong state is worse than a long replay.</summary>
sealed class ChainSnapshotCodec : IEventCodec
{
    public int Identifier => CanonicalCodec<ChainSnapshot>.CanonicalBinary;

    public string Manifest => "qa.chain.snapshot/1";

    public bool Handles(object payload) => payload is ChainSnapshot;

    public byte[] Encode(object payload) => WithChecksum((ChainSnapshot)payload);

    /// <exception cref="InvalidDataException">It is damaged, or its state is not that of the frame.</exception>
    public object Decode(ReadOnlySpan<byte> bytes)
    {
        var snapshot = ReadChecked<ChainSnapshot>(bytes);
        var reject = snapshot.Root.CheckRoots();
        return reject == FrameReject.None ? snapshot : throw new InvalidDataException(
            $"the snapshot of the chain is not the state of frame {snapshot.Root.Number}: {reject}");
    }

    public static byte[] WithChecksum<T>(T snapshot) where T : class, ICanonical<T>
    {
        var content = Canonical.ToArray(snapshot);
        return [.. SHA256.HashData(content), .. content];
    }

    public static T ReadChecked<T>(ReadOnlySpan<byte> bytes) where T : class, ICanonical<T>
    {
        if (bytes.Length < SHA256.HashSizeInBytes
            || !SHA256.HashData(bytes[SHA256.HashSizeInBytes..]).AsSpan().SequenceEqual(bytes[..SHA256.HashSizeInBytes])
            || !Canonical.TryRead<T>(bytes[SHA256.HashSizeInBytes..], out var snapshot))
            throw new InvalidDataException("the snapshot of the chain is damaged");
        return snapshot;
    }
}

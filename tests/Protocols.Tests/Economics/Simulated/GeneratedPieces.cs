using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Economics;

/// <summary>Pieces of full size that take no space: each is a mebibyte of zeros and a last chunk with its number. Their
/// proofs are valid and have the usual size. A holder that deals with itself can do the same.</summary>
sealed class GeneratedPieces
{
    const int ZeroChunks = PieceEntry.BytesMax / FrameLimits.ChunkBytesMax;

    static readonly byte[] Zeros = new byte[FrameLimits.ChunkBytesMax];

    readonly Bytes32[] _leaves = ListRoot.LeafHashes(0, new byte[ZeroChunks * Zeros.Length], Zeros.Length);
    readonly MultiProof?[] _paths = new MultiProof?[ZeroChunks];
    readonly Dictionary<Bytes32, int> _numbers = [];
    readonly Bytes32 _zerosRoot;
    readonly PieceList _list;

    public GeneratedPieces(int count)
    {
        _zerosRoot = ListRoot.OfLeafHashes(_leaves);
        for (var number = 0; number < count; number++)
            _numbers[MerkleHash.ListNode(_zerosRoot, ListRoot.LeafHash(ZeroChunks, LastChunk(number)))] = number;
        _list = PieceList.Empty.With(
            new PieceChanges([.. _numbers.Keys.Select(static root => new PieceEntry(root, PieceEntry.BytesMax))], []));
    }

    public DealContent Content => new(1, _list.Root, _list.Chunks, (ulong)_list.Bytes);

    public ProveDeal Answer(ChainDeal deal) => deal.Challenge!.Answer(deal.Account, _list, Open)!;

    /// <summary>The answer of a holder that has only the hashes of some pieces, and guesses their chunks.</summary>
    public ProveDeal AnswerWithout(int percent, ChainDeal deal)
    {
        var answer = Answer(deal);
        var samples = answer.Samples.Zip(deal.Challenge!.Chunks(), (sample, chunk)
            => _numbers[_list.Locate(chunk).Piece.Root] % 100 < percent ? Guessed(sample) : sample);
        return answer with { Samples = [.. samples] };
    }

    static DealSample Guessed(DealSample sample)
    {
        var chunk = sample.Proof.Chunk.ToArray();
        chunk[0] ^= 1;
        return sample with { Proof = sample.Proof with { Chunk = chunk } };
    }

    static byte[] LastChunk(int number) => BitConverter.GetBytes((Int128)number);

    PieceProof Open(PieceEntry piece, uint chunk)
    {
        var last = LastChunk(_numbers[piece.Root]);
        if (chunk == ZeroChunks)
            return new PieceProof(last, new MultiProof(piece.Chunks, [chunk], [_zerosRoot]));
        var path = _paths[chunk] ??= MultiProof.Create(_leaves, [chunk]);
        return new PieceProof(
            Zeros, new MultiProof(piece.Chunks, [chunk], [.. path.Siblings, ListRoot.LeafHash(ZeroChunks, last)]));
    }
}

using QuilActors.Protocols.Commitments;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Checks a holder's disk in small steps. It compares the folders with the list after a start and then daily,
/// and verifies every piece once per interval.</summary>
sealed class HolderScrub(IHolderDisk disk, HolderLog log, UnlistedPieces unlisted, TimeSpan interval)
{
    const int PiecesPerStepMax = 32, PrefixShift = 56, SegmentChunks = 128, ChunkBytes = FrameLimits.ChunkBytesMax;

    static readonly TimeSpan ListingInterval = TimeSpan.FromDays(1);

    Bytes32 _position = log.ScrubPosition;
    Instant? _lastStep;
    Instant _listingDue;
    double _piecesDue;
    byte _nextPrefix;

    /// <summary>Null if nothing is due. Finish each step before asking for the next.</summary>
    public HolderStep? Next(Instant now)
    {
        var share = (now - (_lastStep ?? now)) / interval;
        (_lastStep, _piecesDue) = (now, Math.Min(PiecesPerStepMax, _piecesDue + share * log.Deal.Pieces.Count));
        if (now >= _listingDue)
            return CompareFolder(now);
        return _piecesDue >= 1 ? VerifyPieces() : null;
    }

    /// <summary>Verifies a whole piece and proves one of its chunks; null if it is damaged. Thread-safe.</summary>
    public PieceProof? Prove(PieceEntry piece, uint chunk)
        => Read(piece, chunk) is var (leaves, bytes) ? new PieceProof(bytes, MultiProof.Create(leaves, [chunk])) : null;

    /// <summary>Thread-safe.</summary>
    public bool IsIntact(PieceEntry piece) => Read(piece) is not null;

    /// <summary>Returns the leaf hashes of an intact piece and one chunk. It reads in segments, so that audits do not
    /// make an idle holder allocate whole pieces.</summary>
    (Bytes32[] Leaves, byte[] Chunk)? Read(PieceEntry piece, uint chunk = 0)
    {
        var (leaves, kept) = (new Bytes32[piece.Chunks], Array.Empty<byte>());
        Span<byte> buffer = stackalloc byte[Math.Min(piece.Length, SegmentChunks * ChunkBytes)];
        for (var first = 0; first < leaves.Length; first += SegmentChunks)
        {
            var segment = buffer[..Math.Min(buffer.Length, piece.Length - (first * ChunkBytes))];
            if (!TryRead(piece.Root, first * ChunkBytes, segment))
                return null;
            MerkleHash.ListLeaves(
                (uint)first, segment, ChunkBytes, leaves.AsSpan(first, Math.Min(SegmentChunks, leaves.Length - first)));
            if (((int)chunk - first) * ChunkBytes is >= 0 and var at && at < segment.Length)
                kept = segment.Slice(at, Math.Min(ChunkBytes, segment.Length - at)).ToArray();
        }
        return ListRoot.OfLeafHashes(leaves) == piece.Root ? (leaves, kept) : null;
    }

    bool TryRead(Bytes32 root, int offset, Span<byte> destination)
    {
        try
        {
            return disk.TryRead(root, offset, destination);
        }
        catch (HolderDiskException)
        {
            return false;
        }
    }

    HolderStep.DiskWork CompareFolder(Instant now)
    {
        var (prefix, listed) = (_nextPrefix, log.Deal.Pieces);
        _nextPrefix = unchecked((byte)(prefix + 1));
        if (_nextPrefix == 0)
            _listingDue = now + ListingInterval;
        return new(() =>
        {
            var stored = disk.List(prefix);
            var missing = InFolder(listed, prefix).Except(stored).ToList();
            var others = stored.Where(piece => !listed.Contains(piece.Root)).ToList();
            return new HolderStep.Update(() =>
            {
                // Files may have come and gone since the listing.
                var kept = InFolder(unlisted.Kept, prefix).ToList();
                foreach (var gone in kept.Except(others).Where(piece => !disk.Contains(piece.Root)))
                    unlisted.Remove(gone.Root);
                unlisted.Keep(others.Except(kept).Where(piece => disk.Contains(piece.Root)));
                log.Mark(missing.Select(static piece => piece.Root), isDamaged: true);
                return HolderStep.Done;
            });
        });
    }

    static IEnumerable<PieceEntry> InFolder(PieceList list, byte prefix)
        => list.After(new Bytes32([prefix, .. new byte[Bytes32.Length - 1]]))
            .TakeWhile(piece => piece.Root.Prefix >> PrefixShift == prefix);

    HolderStep.DiskWork VerifyPieces()
    {
        var wanted = (int)_piecesDue;
        var pieces = log.Deal.Pieces.After(_position).Take(wanted).ToList();
        _piecesDue -= Math.Max(1, pieces.Count);
        _position = pieces.Count < wanted ? default : pieces[^1].Root;
        return new(() =>
        {
            var byIntegrity = pieces.ToLookup(IsIntact, static piece => piece.Root);
            return new HolderStep.Update(() =>
            {
                log.Mark(byIntegrity[false], isDamaged: true);
                log.Mark(byIntegrity[true], isDamaged: false);
                if (_position.Prefix >> PrefixShift != log.ScrubPosition.Prefix >> PrefixShift)
                    log.SetScrubPosition(_position);
                return HolderStep.Done;
            });
        });
    }
}

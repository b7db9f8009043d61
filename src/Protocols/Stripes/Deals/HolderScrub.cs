using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Checks a holder's disk in small steps. It compares the folders with the list after a start and then daily,
/// and verifies every piece once per interval.</summary>
sealed class HolderScrub(IHolderDisk disk, HolderLog log, UnlistedPieces unlisted, TimeSpan interval)
{
    const int PiecesPerStepMax = 32, PrefixShift = 56;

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

    /// <summary>Reads a piece and gives it to <paramref name="use"/> if it is intact. Thread-safe.</summary>
    public bool Verify(PieceEntry piece, Action<ReadOnlyMemory<byte>>? use = null)
    {
        var lent = piece.Length > LentBytes.Length / 16 ? LentBytes.Take() : null;
        var bytes = lent?.Memory[..piece.Length] ?? new byte[piece.Length];
        try
        {
            if (!disk.TryRead(piece.Root, 0, bytes.Span) || StripeCodec.RootOf(bytes) != piece.Root)
                return false;
            use?.Invoke(bytes);
            return true;
        }
        catch (HolderDiskException)
        {
            return false;
        }
        finally
        {
            lent?.GiveBack();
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
            var missing = listed.After(new Bytes32([prefix, .. new byte[Bytes32.Length - 1]]))
                .TakeWhile(piece => piece.Root.Prefix >> PrefixShift == prefix).Except(stored).ToList();
            var others = stored.Where(piece => !listed.Contains(piece.Root)).ToList();
            return new HolderStep.Update(() =>
            {
                foreach (var piece in others.Where(piece => !log.Keeps(piece.Root)))
                    unlisted.Add(piece, now, isVerified: false);
                log.Mark(missing.Select(static piece => piece.Root), isDamaged: true);
                return HolderStep.Done;
            });
        });
    }

    HolderStep.DiskWork VerifyPieces()
    {
        var wanted = (int)_piecesDue;
        var pieces = log.Deal.Pieces.After(_position).Take(wanted).ToList();
        _piecesDue -= Math.Max(1, pieces.Count);
        _position = pieces.Count < wanted ? default : pieces[^1].Root;
        return new(() =>
        {
            var byIntegrity = pieces.ToLookup(piece => Verify(piece), static piece => piece.Root);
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

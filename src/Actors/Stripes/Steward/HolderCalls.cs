using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <param name="IsListed">Some pieces were added to the list.</param>
/// <param name="Damaged">The pieces of which the holder has no intact copy, by its own account.</param>
sealed record PiecesReclaimed(bool IsListed, long BytesRead, IReadOnlyList<Bytes32> Damaged);

/// <summary>The steward's requests to holders, whose outcomes update their monitors. Calls for different holders may
/// run in parallel.</summary>
sealed class HolderCalls(IStewardPorts ports)
{
    const int InFlightMax = 4, ConflictsMax = 4;

    readonly AmendmentLog _amendments = new(ports);

    public Task<HolderResult<HolderReport>> AskStatusAsync(HolderMonitor holder)
        => ports.Holders.StatusAsync(holder.Record, holder.Pieces.Deal);

    /// <summary>Updates the piece list.</summary>
    /// <returns>Whether the holder answered.</returns>
    public async Task<bool> RefreshAsync(HolderMonitor holder)
    {
        var answer = await AskStatusAsync(holder);
        if (!answer.IsOk)
        {
            holder.OnSilent(answer.Failure.Reason);
            return false;
        }
        holder.HasNewerEpoch |= answer.Value.Epoch > ports.AccountEpoch;
        holder.Pieces.OnListed(answer.Value.Deal, answer.Value.Damaged);
        holder.OnSpace(answer.Value.SizeBytes, answer.Value.FreeBytes);
        return true;
    }

    /// <summary>Reads the header of the holder's recovery point.</summary>
    /// <returns>Whether the holder answered.</returns>
    public async Task<bool> ReadHeaderAsync(HolderMonitor holder)
    {
        var answer = await ports.Holders.GetHeaderAsync(holder.Record);
        if (!answer.IsOk)
        {
            holder.OnSilent(answer.Failure.Reason);
            return false;
        }
        try
        {
            var header = ports.Cipher.DecryptHeader(answer.Value.Bytes.Span);
            holder.UncheckedHeader = header?.KeyEpoch >= ports.Holders.KeyEpoch ? header : null;
        }
        catch (RecoveryException newer)
        {
            throw new StorageUnavailableException($"{newer.Message}; {newer.Hint}");
        }
        return holder.WasHeard = true;
    }

    /// <summary>Reads and verifies whole pieces.</summary>
    /// <param name="use">Gets the position and content of each intact piece; null to discard them.</param>
    /// <returns>Whether the holder answered all requests.</returns>
    public Task<bool> ReadAsync(
        HolderMonitor holder, IReadOnlyList<PieceEntry> pieces, Action<int, ReadOnlyMemory<byte>>? use = null)
        => CheckAsync(holder, pieces, async position =>
        {
            var answer = await ports.Holders.GetPieceAsync(holder.Record, pieces[position]);
            if (use is null) answer.Value?.Lent?.GiveBack();
            else if (answer.IsOk) use(position, answer.Value.Bytes);
            return answer.Failure;
        });

    /// <summary>Has the holder prove a random chunk of each piece.</summary>
    /// <returns>Whether it answered all requests.</returns>
    public Task<bool> AuditAsync(HolderMonitor holder, IReadOnlyList<PieceEntry> pieces)
        => CheckAsync(holder, pieces, position => ports.Holders.AuditAsync(holder.Record, pieces[position]));

    /// <returns>Whether the holder has signed a list with all these pieces.</returns>
    public async Task<bool> StoreAsync(
        HolderMonitor holder, IReadOnlyList<(PieceEntry Entry, ReadOnlyMemory<byte> Bytes)> pieces)
    {
        PieceEntry[] entries = [.. pieces.Select(static piece => piece.Entry)];
        var isDoubted = holder.IsFaulty;
        var failure = await PutAsync(holder, pieces) ?? await AddAsync(holder, entries);
        if (failure is null && isDoubted
            && !(await ReadAsync(holder, entries) && entries.All(entry => holder.Serves(entry.Root))))
            failure = new HolderFailure(HolderFault.WrongAnswer, "it could not be read back");
        if (failure is null)
            holder.OnStored();
        else if (failure.Fault != HolderFault.Conflict)
            holder.OnStoreFailed(failure.Fault, failure.Reason);
        return failure is null;
    }

    /// <summary>A page of the pieces that the holder keeps outside its list; empty if it does not tell.</summary>
    public async Task<IReadOnlyList<PieceEntry>> ListUnlistedAsync(HolderMonitor holder, Bytes32? after)
    {
        var answer = await ports.Holders.UnlistedAsync(holder.Record, after);
        if (!answer.IsOk)
            Note(holder, answer.Failure);
        return answer.Value?.Pieces ?? [];
    }

    /// <summary>Lists those of these pieces that the holder still has, after reading each.</summary>
    public async Task<PiecesReclaimed> ReclaimAsync(HolderMonitor holder, IEnumerable<PieceEntry> pieces)
    {
        var (intact, damaged) = (new List<PieceEntry>(), new List<Bytes32>());
        foreach (var piece in pieces.Distinct())
        {
            if (await ReclaimAsync(holder.Record, piece) is not { } failure) intact.Add(piece);
            else if (Note(holder, failure).Fault == HolderFault.Missing) damaged.Add(piece.Root);
            else break;
        }
        return new PiecesReclaimed(intact.Count > 0 && await AddAsync(holder, [.. intact]) is null,
            intact.Sum(static piece => (long)piece.Length), damaged);
    }

    /// <summary>Raises the revision of the list as this steward knows it, and drops pieces from it. It fails if anyone
    /// else has amended the list, and is never retried, because the caller's decision is then out of date.</summary>
    public async Task<bool> CompareAndDropAsync(HolderMonitor holder, IReadOnlyList<Bytes32> roots)
        => holder.IsReachable && await AmendAsync(holder, new PieceChanges([], roots)) is null;

    /// <summary>Signs those lists again that have a replaced key's signature, which no chain accepts.</summary>
    /// <returns>Whether it signed any.</returns>
    public async Task<bool> RenewSignaturesAsync(IEnumerable<HolderMonitor> holders)
    {
        var outdated = holders.Where(holder => holder is { MayBeAhead: false, Pieces.Deal.Manifest: not null }
            && holder.Pieces.Deal.KeyEpoch < ports.Holders.KeyEpochAt(holder.Key));
        return (await Task.WhenAll(outdated.Select(holder => CompareAndDropAsync(holder, [])))).Contains(true);
    }

    async Task<HolderFailure?> PutAsync(
        HolderMonitor holder, IEnumerable<(PieceEntry Entry, ReadOnlyMemory<byte> Bytes)> pieces)
    {
        foreach (var some in pieces.Chunk(InFlightMax))
        {
            var failures = await Task.WhenAll(
                some.Select(piece => ports.Holders.PutAsync(holder.Record, piece.Entry.Root, piece.Bytes)));
            if (failures.OfType<HolderFailure>().FirstOrDefault() is { } failure)
                return Note(holder, failure);
        }
        return null;
    }

    async Task<HolderFailure?> ReclaimAsync(HolderAddress holder, PieceEntry piece)
    {
        if (await ports.Holders.ReclaimAsync(holder, piece) is { } refusal)
            return refusal;
        var read = await ports.Holders.GetPieceAsync(holder, piece);
        read.Value?.Lent?.GiveBack();
        return read.Failure;
    }

    async Task<HolderFailure?> AddAsync(HolderMonitor holder, PieceEntry[] entries)
    {
        for (var attempt = 1; ; attempt++)
        {
            var failure = await AmendAsync(holder, new PieceChanges(entries, []));
            if (failure?.Fault != HolderFault.Conflict || attempt == ConflictsMax)
                return failure;
        }
    }

    async Task<HolderFailure?> AmendAsync(HolderMonitor holder, PieceChanges changes)
    {
        if (!await _amendments.TryRecordAsync(holder, changes))
            throw new StorageUnavailableException($"another copy of the account has written to {holder.Record.Name}");
        var known = holder.Pieces.Deal;
        var answer = await ports.Holders.AmendAsync(holder.Record, known, changes.Added, changes.Dropped);
        if (answer.IsOk)
        {
            holder.OnAmended(answer.Value, changes);
            return null;
        }
        return answer.Failure.Fault == HolderFault.Conflict && await RefreshAsync(holder)
            && holder.Pieces.Deal.Manifest == known.Manifest
            ? new HolderFailure(HolderFault.WrongAnswer, "it refused a valid amendment")
            : Note(holder, answer.Failure);
    }

    async Task<bool> CheckAsync(
        HolderMonitor holder, IReadOnlyList<PieceEntry> pieces, Func<int, Task<HolderFailure?>> check)
    {
        var bad = new List<Bytes32>();
        foreach (var positions in Enumerable.Range(0, pieces.Count).Chunk(InFlightMax))
        {
            foreach (var (position, failure) in positions.Zip(await Task.WhenAll(positions.Select(check))))
            {
                var root = pieces[position].Root;
                if (failure is null)
                    holder.Pieces.MarkIntact(root);
                else if (Note(holder, failure).Fault != HolderFault.Unreachable)
                    bad.Add(root);
                else
                {
                    // A holder that answers everything except reads must not count as present.
                    holder.Pieces.Suspect(root);
                    return false;
                }
            }
        }
        // Another steward may have dropped these pieces.
        if (bad.Count > 0 && !await RefreshAsync(holder))
            return false;
        bad.ForEach(holder.OnBadPiece);
        return true;
    }

    static HolderFailure Note(HolderMonitor holder, HolderFailure failure)
    {
        holder.HasNewerEpoch |= failure.Fault == HolderFault.Superseded;
        if (failure.Fault == HolderFault.Unreachable)
            holder.OnSilent(failure.Reason);
        return failure;
    }
}

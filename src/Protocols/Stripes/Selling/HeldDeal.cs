using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>One account's pieces at a holder, with the chain's record of their deal. It decides which list to commit,
/// retains every list that can be challenged, and answers challenges.</summary>
sealed class HeldDeal(HolderCore core)
{
    /// <summary>A request has expired, or has been executed, this many final frames after it was sent.</summary>
    const ulong RequestFrames = MarketHead.RequestFrames + 16;

    // The lists whose commits may still take effect, with the frame until which they can.
    readonly List<(Bytes32 Root, ulong Until)> _sent = [];
    ulong? _frame;
    bool _isNewPeriod;

    public HolderCore Core => core;

    /// <summary>Null if the deal is not on the chain, or the chain has not been read.</summary>
    public ChainDeal? Record { get; private set; }

    /// <summary>The seed of the last challenge that could not be answered.</summary>
    public Bytes32? FailedSeed { get; private set; }

    /// <summary>The market has no such deal, and nothing shows that it ever had one that ended.</summary>
    public bool IsUnknown { get; set; }

    /// <summary>The size of its pieces outside the trash.</summary>
    public long DiskBytes => core.Trash.HasDeal ? 0 : core.UsedBytes + core.RetainedBytes;

    public long TrashBytes => core.Trash.Bytes + core.UsedBytes + core.RetainedBytes - DiskBytes;

    public long TrashPieces
        => core.Trash.Count + (core.Trash.HasDeal ? core.Log.Deal.Pieces.Count + core.Unlisted.Count : 0);

    /// <summary>Takes everything out of the trash. A deal that has ended then counts as unknown, and is kept.</summary>
    public void RestoreTrash()
    {
        core.Restore(core.Trash.Roots);
        if (!core.Trash.HasDeal)
            return;
        core.Log.SetStanding(default);
        core.Log.State = core.Log.State with { Market = default, TrashedAt = null };
    }

    /// <summary>Takes the record of a final frame, and releases the lists that can no longer be challenged.</summary>
    public void Observe(ChainDeal? record, ulong frame)
    {
        // Any retained list may have been committed just before a restart.
        if (_frame is null)
            _sent.AddRange(core.Log.Retained.Roots.Select(root => (root, frame + RequestFrames)));
        (_isNewPeriod, _frame, Record) = (record?.Due != Record?.Due, frame, record);
        _sent.RemoveAll(sent => sent.Until < frame);
        Retain();
    }

    /// <summary>A period's commits are spread over its length. A smaller list waits for the start of a period, because
    /// it forfeits what the removed pieces have earned in the running one.</summary>
    public bool IsCommitDue(MarketTerms terms)
    {
        var pieces = core.Log.Deal.Pieces;
        if (Record is not { End: DealEnd.None, Commits: < MarketTerms.CommitsPerPeriodMax } deal
            || pieces.Root == deal.Content.ListRoot || !core.CanCommit
            || core.Log.Retained.Lists.Count == RetainedLists.CountMax)
            return false;
        var (start, step) = (deal.Due - terms.PeriodFrames, terms.PeriodFrames / MarketTerms.CommitsPerPeriodMax);
        return (ulong)pieces.Bytes < deal.Content.Bytes && core.ListOf(deal.Content.ListRoot) is not null
            ? _isNewPeriod || _frame <= start + 2 * step
            : _frame >= start + deal.Commits * step;
    }

    /// <summary>Retains the current list durably, and returns the request that commits it.</summary>
    public CommitManifest Commit(ulong frame)
    {
        var (manifest, signature, _) = core.Log.Signed!;
        _sent.Add((manifest.ListRoot, frame + RequestFrames));
        Retain();
        return new CommitManifest(manifest, signature) { Signer = core.Log.Certificate?.Signer };
    }

    /// <summary>Reads the sampled pieces of the open challenge, and sends the proof if they are intact.</summary>
    public HolderStep Prove(Action<ProveDeal> send)
    {
        var (account, challenge) = (Record!.Account, Record.OpenChallenge!);
        var list = core.ListOf(challenge.Content.ListRoot);
        return new HolderStep.DiskWork(() =>
        {
            var damaged = new List<Bytes32>();
            var proof = list is null ? null
                : challenge.Answer(account, list, (piece, chunk) => Open(piece, chunk, damaged));
            return new HolderStep.Update(() =>
            {
                FailedSeed = proof is null ? challenge.Seed : null;
                if (proof is not null)
                    send(proof);
                core.Log.Mark(damaged, isDamaged: true);
                return HolderStep.Done;
            });
        });
    }

    PieceProof? Open(PieceEntry piece, uint chunk, List<Bytes32> damaged)
    {
        var proof = core.Scrub.Prove(piece, chunk);
        if (proof is null)
            damaged.Add(piece.Root);
        return proof;
    }

    void Retain() => core.Retain([
        Record?.Content.ListRoot ?? default, Record?.OpenChallenge?.Content.ListRoot ?? default,
        .. _sent.Select(static sent => sent.Root)]);
}

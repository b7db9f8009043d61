using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>One frame that joined the branch, and what became of its payments.</summary>
/// <param name="Paid">Null if the journal has only the emission.</param>
sealed record FrameAccountEntry(EmissionComputed Emission, FramePaid? Paid)
{
    readonly HashSet<Bytes32> _claimed = [];

    /// <summary>As <see cref="FrameRewardEntry"/> names it.</summary>
    public string State { get; set; } = FrameRewardEntry.Accrued;

    public string? Reason { get; set; }

    public string StateOf(Bytes32 prover) => _claimed.Contains(prover) ? "claimed" : State;

    public void Claim(Bytes32 prover) => _claimed.Add(prover);
}

/// <summary>Reconstructs the accounts of a range of frames. Feed it the ledger's events around that range, in
/// order.</summary>
/// <param name="from">The first frame.</param>
/// <param name="to">The last frame.</param>
/// <param name="final">The newest confirmation of the whole journal.</param>
sealed class FrameAccountBuilder(ulong from, ulong to, RewardsConfirmed final)
{
    readonly List<FrameAccountEntry> _pages = [];

    /// <summary>The branch's accounts by frame number, including earlier ones that the running totals need.</summary>
    readonly SortedDictionary<ulong, FrameAccountEntry> _branch = [];

    /// <summary>The total earnings at some frame before the range; null if no event gives them.</summary>
    (ulong Frame, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> Units)? _before;

    public void Add(object stored)
    {
        switch (stored)
        {
            case FramePaid paid: Join(new FrameAccountEntry(paid.Emission, paid)); break;
            case EmissionComputed emission: Join(new FrameAccountEntry(emission, null)); break;
            case RewardReverted reverted: Leave(reverted); break;
            case RewardsConfirmed confirmed: Know(confirmed.Frame, confirmed.Units); break;
            // Frames before an installed snapshot are missing, so earlier totals do not apply.
            case LedgerBegun begun: _before = (begun.Newest.Frame, begun.Accrued); break;
            default: break;
        }
    }

    /// <summary>The accounts in the range by frame number; the older one first if numbers are equal.</summary>
    public IEnumerable<FrameAccountEntry> All()
    {
        foreach (var (frame, page) in _branch)
        {
            if (frame <= final.Frame)
                page.State = FrameRewardEntry.Confirmed;
        }
        Claim();
        return _pages.Where(page => page.Emission.Frame >= from && page.Emission.Frame <= to)
            .OrderBy(page => page.Emission.Frame);
    }

    void Join(FrameAccountEntry page)
    {
        if (page.Emission.Frame == 1)
            _before ??= (0, []);
        _pages.Add(page);
        _branch[page.Emission.Frame] = page;
    }

    void Leave(RewardReverted reverted)
    {
        if (!_branch.Remove(reverted.Emission.Frame, out var page))
            return;
        page.State = FrameRewardEntry.Reverted;
        page.Reason = reverted.Reason;
    }

    void Know(ulong frame, IReadOnlyList<KeyValuePair<Bytes32, UInt128>> units)
    {
        if (frame < from)
            _before = (frame, units);
    }

    /// <summary>A claim takes all that its owner earned up to some frame: the oldest payments first.</summary>
    void Claim()
    {
        if (_before is not { } before
            || _branch.Keys.FirstOrDefault(frame => frame > before.Frame) > before.Frame + 1)
            return;
        var earned = before.Units.ToDictionary();
        var claimed = final.Claimed.ToDictionary();
        foreach (var (frame, page) in _branch.Where(pair => pair.Key > before.Frame && pair.Key <= final.Frame))
        {
            foreach (var prover in page.Emission.Reward.Provers)
            {
                var sum = earned[prover.Prover] = checked(earned.GetValueOrDefault(prover.Prover) + prover.Units);
                if (sum <= claimed.GetValueOrDefault(prover.Prover))
                    page.Claim(prover.Prover);
            }
        }
    }
}

using System.Buffers;
using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Ledger;

/// <summary>filter-&lt;id&gt;/ledger: what each frame of the head's branch emitted and who accrued it. Journal:
/// <see cref="FramePaid"/>, <see cref="RewardReverted"/>, <see cref="RewardsConfirmed"/>,
/// <see cref="LedgerBegun"/>; earnings are sums over it and nothing else.</summary>
sealed class RewardLedger : HeadFollower
{
    /// <summary>Rewards of this node that are kept for its history: an hour of a devnet.</summary>
    public const int HistoryMax = 3_600;

    readonly SortedDictionary<Bytes32, UInt128> _accrued = [];
    readonly LinkedList<FrameRewardEntry> _history = [];

    /// <summary>The frames of the history whose newest entry is reverted.</summary>
    readonly HashSet<Bytes32> _undone = [];
    EmissionComputed? _newest;
    RewardsConfirmed _confirmed = RewardsConfirmed.None;
    UInt128 _emitted, _reverted;

    public RewardLedger(ChainSettings settings)
        : base(settings)
    {
        Recover<FramePaid>(paid => Apply(paid.Emission));
        Recover<EmissionComputed>(Apply);
        Recover<RewardReverted>(Apply);
        Recover<RewardsConfirmed>(confirmed => _confirmed = confirmed);
        Recover<LedgerBegun>(Apply);
        Command<FrameFinal>(final =>
        {
            if (final.Node.Number > _confirmed.Frame)
                Store([RewardsConfirmed.Of(final.Node)]);
        });
        Command<EarningsWithCounts>(query => Sender.Tell(
            Earnings(query.Query, query.Counts) with { Rejected = query.Rejected }));
    }

    public override string PersistenceId => $"ledger/{Settings.Genesis.ShortFilter}";

    public override IReadOnlyDictionary<string, object?> Inspect()
    {
        var shown = _accrued.ToDictionary(pair => pair.Key.ToShortString(), object? (pair) => $"{pair.Value} units");
        shown["frame"] = $"{_newest?.Frame}";
        shown["final"] = $"{_confirmed.Frame}";
        shown["emitted"] = $"{_emitted} units";
        return shown;
    }

    /// <summary>The last applied frame and the final frame, each with its totals.</summary>
    public (Bytes32 Last, UInt128 Emitted, UInt128 Earned, ulong Final, UInt128 Minted) Totals()
        => (Last, _emitted, Sum(_accrued), _confirmed.Frame, Sum(_confirmed.Units));

    static UInt128 Sum(IEnumerable<KeyValuePair<Bytes32, UInt128>> units)
        => units.Aggregate(UInt128.Zero, static (sum, pair) => checked(sum + pair.Value));

    public override object TakeSnapshot() => Snapshot();

    public override void WriteState(IBufferWriter<byte> to) => Snapshot().Write(new CanonicalWriter(to));

    LedgerSnapshot Snapshot() => new(Last, _emitted, _newest, [.. _accrued], [.. _history], _confirmed, _reverted);

    protected override object Begun(ChainBegun begun) => LedgerBegun.Of(begun);

    protected override object Joined(FrameNode node) => FramePaid.Of(node, Settings.Genesis.Profile);

    protected override object Left(FrameNode node, Bytes32 head)
        => new RewardReverted(EmissionComputed.Of(node), node.Header.ParentSelector, head);

    protected override void Apply(object stored)
    {
        switch (stored)
        {
            case FramePaid paid: Apply(paid.Emission); break;
            case RewardReverted reverted: Apply(reverted); break;
            case RewardsConfirmed confirmed: _confirmed = confirmed; break;
            case LedgerBegun begun: Apply(begun); break;
            default: Apply((LedgerSnapshot)stored); break;
        }
    }

    void Apply(LedgerSnapshot snapshot)
    {
        (Last, _emitted, _newest) = (snapshot.Last, snapshot.Emitted, snapshot.Newest);
        (_confirmed, _reverted) = (snapshot.Confirmed, snapshot.Reverted);
        foreach (var (prover, units) in snapshot.Accrued)
            _accrued.Add(prover, units);
        foreach (var entry in snapshot.History)
            Append(entry);
    }

    /// <summary>Resets the totals. This node's history is kept, with a gap.</summary>
    void Apply(LedgerBegun begun)
    {
        _accrued.Clear();
        foreach (var (prover, units) in begun.Accrued)
            _accrued.Add(prover, units);
        _emitted = Sum(begun.Accrued);
        (_newest, Last) = (begun.Newest, begun.Newest.Selector);
        for (var item = _history.Last; item?.Value.Frame > begun.Fork; item = item.Previous)
        {
            if (item.Value is not { IsReverted: false } entry || !_undone.Add(entry.Selector))
                continue;
            _reverted = checked(_reverted + entry.Units);
            item.Value = entry with
            {
                State = FrameRewardEntry.Reverted,
                Reason = RewardReverted.ReasonOf(entry.Frame, Last),
            };
        }
    }

    void Apply(EmissionComputed emission)
    {
        foreach (var prover in emission.Reward.Provers)
            _accrued[prover.Prover] = checked(_accrued.GetValueOrDefault(prover.Prover) + prover.Units);
        _emitted = checked(_emitted + emission.Reward.EmissionUnits);
        _newest = emission;
        Last = emission.Selector;
        var isBack = _undone.Contains(emission.Selector);
        var own = Remember(emission, FrameRewardEntry.Accrued);
        if (isBack)
            _reverted -= UInt128.Min(own, _reverted);
    }

    void Apply(RewardReverted reverted)
    {
        var reward = reverted.Emission.Reward;
        foreach (var prover in reward.Provers)
            _accrued[prover.Prover] = checked(_accrued[prover.Prover] - prover.Units);
        _emitted = checked(_emitted - reward.EmissionUnits);
        Last = reverted.Parent;
        _reverted = checked(
            _reverted + Remember(reverted.Emission, FrameRewardEntry.Reverted, reverted.Reason));
    }

    /// <returns>Units of this node.</returns>
    UInt128 Remember(EmissionComputed emission, string state, string reason = "")
    {
        var own = emission.Reward.Provers.FirstOrDefault(prover => prover.Prover == Settings.Identity.Address);
        Append(new FrameRewardEntry(
            emission.Frame, emission.Selector, emission.TimestampMs, state, own?.Units ?? 0, own?.Score ?? 0,
            emission.Reward.ScoreTotal, emission.Reward.EmissionUnits, own?.Proofs ?? 0)
        {
            Reason = reason,
        });
        return own?.Units ?? 0;
    }

    void Append(FrameRewardEntry entry)
    {
        _history.AddLast(entry);
        _ = entry.IsReverted ? _undone.Add(entry.Selector) : _undone.Remove(entry.Selector);
        if (_history.Count <= HistoryMax)
            return;
        if (_history.First!.Value is { IsReverted: true } oldest)
            _undone.Remove(oldest.Selector);
        _history.RemoveFirst();
    }

    ChainEarnings Earnings(GetEarnings query, IReadOnlyDictionary<Bytes32, ProofCounts> counts)
    {
        var reward = _newest?.Reward ?? FrameReward.None;
        var members = Settings.Genesis.MemberKeys.Select(ChainHashes.AddressOf);
        var provers = _accrued.Keys.Concat(counts.Keys).Concat(members).Distinct().Order();
        return new ChainEarnings(
            _newest?.Frame ?? 0, _newest?.Selector ?? Last, reward.EmissionUnits, reward.ScoreTotal,
            reward.BasisUnits, reward.WorldStateBytes, _emitted,
            [.. provers.Select(prover => Prover(prover, reward, counts.GetValueOrDefault(prover)))],
            [.. Newest(Math.Clamp(query.History, 0, _history.Count)).Reverse()])
        {
            MintedUnits = Sum(_confirmed.Units),
            RevertedUnits = _reverted,
        };
    }

    /// <summary>Newest first. A frame may have joined the branch, left it and joined it again: only its newest entry
    /// can be confirmed.</summary>
    IEnumerable<FrameRewardEntry> Newest(int count)
    {
        var newer = new HashSet<Bytes32>();
        for (var item = _history.Last; item is not null && count > 0; item = item.Previous, count--)
        {
            var entry = item.Value;
            yield return newer.Add(entry.Selector) && !entry.IsReverted && entry.Frame <= _confirmed.Frame
                ? entry with { State = FrameRewardEntry.Confirmed }
                : entry;
        }
    }

    ProverEarnings Prover(Bytes32 address, FrameReward reward, ProofCounts? counts)
    {
        var now = reward.Provers.FirstOrDefault(prover => prover.Prover == address)
            ?? new ProverReward(address, 0, 0, 0, 0, 0);
        counts ??= ProofCounts.None;
        var confirmed = _confirmed.Of(address);
        return new ProverEarnings(
            address, now.Score, now.StorageScore, now.LeaderScore, now.StorageBytes, now.Units,
            _accrued.GetValueOrDefault(address) - confirmed, confirmed, counts.Accepted, counts.Missed,
            counts.Rejected);
    }
}

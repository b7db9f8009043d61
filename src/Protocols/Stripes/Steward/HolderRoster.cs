using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>The monitors of an account's holders.</summary>
sealed class HolderRoster(StorageTuning tuning)
{
    const int SlowFactor = 8;

    static readonly TimeSpan SlowMin = TimeSpan.FromSeconds(2);

    Dictionary<Bytes32, HolderMonitor> _byKey = [];
    object[] _availability = [], _room = [];
    Instant? _advanced;
    int _needed = 1, _parity;

    public IReadOnlyList<HolderMonitor> All { get; private set; } = [];

    /// <summary>Too few holders answer to read a stripe, which may well be a fault of the steward's own network.
    /// </summary>
    public bool IsCutOff => All.Count(static holder => holder.IsReachable) < Math.Min(_needed, All.Count);

    public int UnknownPieces => All.Sum(static holder => holder.Pieces.Unknown.Count + holder.Pieces.Unlisted.Count);

    /// <summary>The holders that have never answered this steward, and that nobody has given up.</summary>
    public IEnumerable<HolderMonitor> Unheard => All.Where(static holder => !holder.WasHeard && !holder.IsDraining);

    /// <summary>A whole stripe of newer members could be on the <see cref="Unheard"/> holders.</summary>
    public bool MayHideNewerState => Unheard.Count() > _parity;

    /// <summary>The catalog may be an old copy, so its records do not justify a deletion.</summary>
    public bool IsInDoubt => MayHideNewerState || All.Any(static holder => holder.MayBeAhead);

    /// <summary>Null if nothing makes recovery points.</summary>
    public RecoveryReadiness? Phrase { get; set; }

    /// <summary>Whether a draining holder must wait for a header that does without it.</summary>
    public bool PhraseNeeds(HolderMonitor holder, CatalogSummary catalog)
        => holder.IsDraining && catalog.Pins.Count > 0 && Phrase?.Spare.Contains(holder.Key) == false;

    public HolderMonitor? Find(Bytes32 key) => _byKey.GetValueOrDefault(key);

    public void Update(CatalogSummary catalog, Instant now)
    {
        All = [.. catalog.Holders.Select(record => Find(record.Key) ?? new HolderMonitor(record, tuning))];
        (_byKey, _needed) = (All.ToDictionary(static holder => holder.Key), catalog.Code?.K ?? 1);
        _parity = catalog.Code?.Parity ?? 0;
        // Time without a round, as during a lost quorum, is no evidence against a holder.
        var elapsed = TimeSpan.FromTicks(Math.Min((now - (_advanced ?? now)).Ticks, 2 * tuning.PollInterval.Ticks));
        var isCutOff = IsCutOff;
        foreach (var (holder, record) in All.Zip(catalog.Holders))
        {
            holder.Record = record;
            holder.Advance(elapsed, countsSilence: !isCutOff);
        }
        _advanced = now;
    }

    public PiecePlacement NewPlacement() => new(All.Select(static holder => holder.Space), tuning.PieceBytes);

    /// <summary>The bytes of blocks that the holders can store in total, and in addition to what they have.</summary>
    public (long Total, long Free) Capacity(ErasureCode code)
    {
        var present = All.Where(static holder => !holder.IsLost).ToList();
        var total = PiecePlacement.Capacity(code,
            present.Where(static holder => !holder.IsDraining)
                .Select(static holder => holder.Space), tuning.PieceBytes);
        return (total, Math.Max(0, total - (present.Sum(static holder => holder.Pieces.Bytes) * code.K / code.N)));
    }

    /// <summary>Whether the assessment of any stripe may have changed since the last call.</summary>
    public bool TakeAvailabilityChange() => Replace(ref _availability, static holder
        => (holder.Key, holder.Record.Zone, holder.IsReachable, holder.IsLost, holder.IsDraining, holder.IsLeaving));

    /// <summary>Whether a failed placement may succeed now, compared with the last call.</summary>
    public bool TakeRoomChange()
        => Replace(ref _room, static holder => holder.Space with { Size = 0, Free = 0, Withheld = 0 });

    /// <summary>Compares parallel transfers with their median, so that a busy steward blames nobody.</summary>
    public static void CompareSpeeds(IReadOnlyList<(HolderMonitor Holder, TimeSpan PerPiece)> transfers)
    {
        var median = transfers.Select(static one => one.PerPiece).Order().ElementAtOrDefault((transfers.Count - 1) / 2);
        foreach (var (holder, _) in transfers
            .Where(one => one.PerPiece > SlowMin && one.PerPiece > SlowFactor * median))
            holder.OnSlow();
    }

    bool Replace(ref object[] known, Func<HolderMonitor, object> describe)
    {
        (var before, known) = (known, [.. All.Select(describe)]);
        return !before.SequenceEqual(known);
    }
}

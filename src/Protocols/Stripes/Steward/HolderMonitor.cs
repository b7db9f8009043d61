using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>What one steward has observed of one holder. Nothing is stored, so a mistaken steward misleads no other.
/// </summary>
sealed class HolderMonitor(HolderRecord record, StorageTuning tuning)
{
    /// <summary>With this many recent bad pieces a holder is emptied.</summary>
    public const int BadPiecesMax = 8;

    const int RefusedPollsMax = 32, SlowReadsMax = 10;

    (HolderCondition Condition, string Reason, TimeSpan Left) _refusal;
    TimeSpan _silence, _probation, _slowness, _sinceSlowRead;
    long _offered, _free;
    int _badPieces, _failedStores, _slowReads;

    public HolderRecord Record { get; set; } = record;

    public Bytes32 Key => Record.Key;

    public HolderInventory Pieces { get; } = new();

    /// <summary>Why it could not be asked; null if it answers.</summary>
    public string? Failure { get; private set; }

    /// <summary>It has proved that the account was restored elsewhere.</summary>
    public bool HasNewerEpoch { get; set; }

    /// <summary>It has shown this steward both its list and its recovery point.</summary>
    public bool WasHeard { get; set; }

    /// <summary>Its recovery point, until the catalog is known to have it too.</summary>
    public RecoveryHeader? UncheckedHeader { get; set; }

    /// <summary>The list that was last compared with the catalog, and the result.</summary>
    public (DealManifest? List, ListOrigin Origin) Checked { get; set; }

    /// <summary>Its pieces may be those of newer members, but nothing proves or disproves that.</summary>
    public bool MayBeAhead => Checked.Origin != ListOrigin.Own && Pieces.HasUnexplained;

    public bool IsReachable => Pieces.IsKnown && Failure is null;

    public bool IsLost => _silence >= tuning.LostAfter;

    public bool IsDraining => Record.State == HolderState.Draining;

    /// <summary>Its pieces belong elsewhere.</summary>
    public bool IsLeaving => IsDraining || _badPieces >= BadPiecesMax;

    public bool IsFaulty => _badPieces >= BadPiecesMax
        || (_badPieces > 0 && (Pieces.UnverifiedCount > 0 || Pieces.DamagedCount > 0));

    /// <summary>The most that it can store for the account, given its disk.</summary>
    public long Offered => Math.Min(Record.SizeBytes ?? long.MaxValue, Math.Min(_offered, Pieces.Bytes + _free));

    /// <summary>Null for an own holder, and until the market has answered.</summary>
    public HolderQuota? Quota { get; set; }

    public long Size => Math.Min(Offered, Quota?.Bytes ?? long.MaxValue);

    /// <summary>Storing has failed at least four times in a row.</summary>
    public bool RefusesPieces => _failedStores >= 4;

    public HolderSpace Space => new(Key, Record.Zone, Size, Size - Pieces.Bytes, Describe().Condition)
    {
        TakesPieces = IsReachable && !IsDraining && _refusal.Left <= TimeSpan.Zero,
        Withheld = Withheld,
    };

    long Withheld => !Record.IsRented ? 0 : (Size - Quota?.NewDataBytes) ?? (Size / HolderQuota.RepairShare);

    public bool Lists(Bytes32 root) => IsReachable && Pieces.Contains(root);

    public bool Serves(Bytes32 root) => Lists(root) && !Pieces.IsDamaged(root);

    public (HolderCondition Condition, string? Reason) Describe()
    {
        if (Failure is not null)
            return (IsLost ? HolderCondition.Lost : HolderCondition.Silent, Failure);
        if (!Pieces.IsKnown)
            return (HolderCondition.Unknown, null);
        var bad = _badPieces == 0 ? null : $"it recently lost or altered {_badPieces} of its pieces";
        var reserve = Math.Max(Withheld, HolderSpace.ReserveOf(Size, tuning.PieceBytes));
        return IsFaulty ? (HolderCondition.Faulty, bad)
            : _refusal.Left > TimeSpan.Zero ? (_refusal.Condition, _refusal.Reason)
            : _slowness > TimeSpan.Zero ? (HolderCondition.Slow, "it transfers pieces much slower than the others")
            : Size - Pieces.Bytes - reserve < tuning.PieceBytes
                ? (HolderCondition.Full, "it has no room for new stripes")
                : (HolderCondition.Healthy, bad);
    }

    /// <param name="countsSilence">False while the steward may be the one that is cut off.</param>
    public void Advance(TimeSpan elapsed, bool countsSilence)
    {
        if (Failure is not null && countsSilence)
            _silence += elapsed;
        _refusal.Left -= elapsed;
        _slowness -= elapsed;
        if ((_sinceSlowRead += elapsed) > 2 * tuning.PollInterval)
            _slowReads = 0;
        if ((_probation -= elapsed) <= TimeSpan.Zero)
            _badPieces = 0;
    }

    public void OnSpace(long size, long free) => (_offered, _free) = (size, free);

    public void OnAnswered() => (Failure, _silence) = (null, TimeSpan.Zero);

    public void OnSilent(string reason) => Failure = reason;

    public void OnSlow() => _slowness = 4 * tuning.AuditInterval;

    /// <summary>A reader's complaint. Wrong bytes are proven, but an absent piece may just have been moved.</summary>
    public void OnFailedRead(Bytes32 root, HolderLapse lapse)
    {
        if (lapse == HolderLapse.WrongBytes)
            OnBadPiece(root);
        else if (lapse != HolderLapse.Slow)
            Pieces.Suspect(root);
        else
        {
            _sinceSlowRead = TimeSpan.Zero;
            if (++_slowReads >= SlowReadsMax)
                OnSlow();
        }
    }

    /// <summary>It gets no pieces for a time that doubles with each failure in a row.</summary>
    public void OnStoreFailed(HolderFault fault, string reason)
    {
        var pauses = new ExponentialBackoff(tuning.PollInterval, RefusedPollsMax * tuning.PollInterval);
        _refusal = (fault switch
        {
            HolderFault.Full => HolderCondition.Full,
            HolderFault.Unreachable => HolderCondition.Slow,
            _ => HolderCondition.Faulty,
        }, $"storing a piece failed: {reason}", pauses.At(_failedStores++));
    }

    public void OnStored() => _failedStores = 0;

    public void OnAmended(Deal deal, PieceChanges changes)
    {
        _free = Math.Max(0, _free + Pieces.Bytes - deal.Pieces.Bytes);
        Pieces.OnAmended(deal, changes);
    }

    /// <summary>A listed piece was absent or wrong, so all others are read too.</summary>
    public void OnBadPiece(Bytes32 root)
    {
        if (!Pieces.MarkDamaged(root))
            return;
        if (_badPieces == 0)
            Pieces.VerifyAll();
        (_badPieces, _probation) = (_badPieces + 1, tuning.LostAfter);
    }
}

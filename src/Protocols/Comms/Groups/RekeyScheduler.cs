using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Decides when a member starts a new epoch or a new key generation.</summary>
/// <param name="started">Deadlines wait one phase from this time, so a restarted member can catch up.</param>
sealed class RekeyScheduler(GroupContext group, EpochRatchet ratchet, Instant started) : IWritten
{
    const int AttemptsAheadMax = 1_024;

    /// <summary>How many phases members wait for the update or welcome that follows an addition.</summary>
    const int AdditionPhases = 3;

    Instant? _keyWanted;
    bool _isUpdateWanted;

    /// <summary>The epoch that this member made to heal, while a fork may still beat it.</summary>
    EpochId? _healed;

    public Dkg? Dkg { get; private set; }

    public Instant? Deadline => new[] { _keyWanted, PhaseDue, KeyDue, UpdateDue }.Min();

    uint Attempt => Dkg?.Id.Attempt ?? (ratchet.HasKey ? ratchet.Head!.Id.Attempt : 0);

    Instant? PhaseDue => AfterStartup(Dkg?.Deadline);

    Instant? KeyDue => ratchet.HasKey && Dkg is null ? Staggered(ratchet.KeyMade + group.Settings.NewKeyAfter) : null;

    Instant? UpdateDue => ratchet is { HasKey: true, Head.Id.Number: < uint.MaxValue }
        ? Staggered(ratchet.Sending!.Entered + group.Settings.UpdateAfter)
        : null;

    public void WantUpdate() => _isUpdateWanted = true;

    /// <param name="isAddition">The admin has added somebody.</param>
    public void OnRosterChanged(bool isAddition, Instant now)
    {
        Dkg = null;
        _keyWanted = !group.Roster.Has(group.Self) ? null : isAddition ? now + AdditionPhases * group.Phase : now;
    }

    public CommsError? On(IdentityAddress from, DkgMessage letter, Instant now)
    {
        if (letter is Dealing { Round1: var round } && round.Id.Attempt > Attempt)
        {
            var seats = group.Roster.Seats();
            if (round.Id.Roster != group.Roster.HashOf(group.Roster.Version, seats))
                return CommsError.StaleParent;
            if (round.Id.Attempt - Attempt > AttemptsAheadMax)
                return CommsError.TooFarAhead;
            if (!round.IsOf(group.Roster.RecordOf(from), Roster.MajorityOf(seats.Length)))
                return CommsError.BadSignature;
            Begin(round.Id.Attempt, round.Failures, now);
        }
        // Late messages of a finished attempt are normal, since a majority suffices to finish it.
        return letter.Id == Dkg?.Id ? Dkg.On(from, letter) : null;
    }

    public void Advance(Instant now)
    {
        if (ratchet.HasKey)
        {
            _keyWanted = null;
            if (ratchet.Head!.Id.Attempt >= Dkg?.Id.Attempt)
                Dkg = null;
        }
        if (now >= _keyWanted || now >= KeyDue)
            BeginKey(now);
        if (now >= PhaseDue)
            Dkg!.OnDeadline(now);
        if (Dkg?.Advance(now) is { } made)
        {
            Dkg = null;
            ratchet.Learn(made, now);
        }
        else if (Dkg is { IsAborted: true })
            Begin(Attempt + 1, Dkg.Failures + 1, now);
        if (ratchet.HasKey)
            UpdateIfDue(now);
    }

    public void BeginKey(Instant now) => Begin(Attempt + 1, failures: 0, now);

    public void Update(Instant now)
    {
        if (!ratchet.TryUpdate(now) && Dkg is null)
            BeginKey(now);
    }

    public void Write(CanonicalWriter writer)
    {
        writer.Time(_keyWanted);
        writer.Flag(_isUpdateWanted);
        writer.Maybe(_healed);
        writer.Maybe(Dkg);
    }

    public void Restore(ref CanonicalReader reader)
    {
        (_keyWanted, _isUpdateWanted, _healed) = (reader.Time(), reader.Flag(), reader.Maybe(EpochId.Read));
        Dkg = reader.Flag() ? Dkg.Read(ref reader, group) : null;
    }

    void UpdateIfDue(Instant now)
    {
        var head = ratchet.Head!.Id;
        var hasLost = head != _healed && head.Number <= _healed?.Number;
        if (head != _healed)
            _healed = null;
        if (!_isUpdateWanted && !hasLost && !(now >= UpdateDue))
            return;
        Update(now);
        // Retry only once, or members that heal concurrently could supersede each other forever.
        (_healed, _isUpdateWanted) = (_isUpdateWanted ? ratchet.Head.Id : null, false);
    }

    void Begin(uint attempt, int failures, Instant now)
        => (Dkg, _keyWanted) = (Dkg.Begin(group, attempt, failures, ratchet.Head?.Id.Number ?? 0, now), null);

    /// <summary>Staggers the deadline by member index, so that usually only the first member acts.</summary>
    Instant? Staggered(Instant due)
        => AfterStartup(due) + 2 * ratchet.Head!.Header!.Seats.SeatOf(group.Self) * group.Phase;

    Instant? AfterStartup(Instant? due) => due < started + group.Phase ? started + group.Phase : due;
}

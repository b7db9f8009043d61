using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Limits how long the last messages of a former member are accepted. It may have chosen their number itself,
/// so that number alone would let it write for ever.</summary>
sealed class Departures(GroupContext group, EpochRatchet ratchet)
{
    const byte Version = 1;
    const string Part = "departures";

    /// <summary>How long a backlog may take once it has begun to arrive.</summary>
    const int BacklogPhases = 720;

    readonly SortedDictionary<IdentityAddress, Departure> _former = [];
    bool _hasChanged;

    /// <summary>Call it after the roster has applied a change of this identity.</summary>
    public void OnChange(IdentityAddress subject, Instant now)
    {
        _hasChanged |= _former.Remove(subject);
        if (subject == group.Self || group.Roster.Has(subject) || !ratchet.ListensTo(subject)
            || group.Roster.WasRemovedByAdmin(subject))
            return;
        // A newcomer that replays the history was never a recipient.
        var isNewcomer = group.Roster.TurnOf(group.Self) == 0;
        Set(new(subject, now + group.Settings.ForgetAfter, IsClosed: isNewcomer));
    }

    /// <summary>Sessions keep the order, so a member's own report of its departure follows all its messages.</summary>
    public void OnAct(IdentityAddress from, Change change)
    {
        if (change.Member.Address == from && change.Turn == group.Roster.TurnOf(from)
            && _former.TryGetValue(from, out var departure))
            Set(departure with { IsClosed = true });
    }

    public bool TryAdmit(IdentityAddress from, QtrMessage letter, Instant now)
    {
        if (!_former.TryGetValue(from, out var departure))
            return true;
        // A welcome follows the leave, and only opens messages that came before it.
        if (now >= departure.Deadline || departure.IsClosed && letter is not Welcome)
            return false;
        var backlogEnd = now + BacklogPhases * group.Phase;
        if (backlogEnd < departure.Deadline)
            Set(departure with { Deadline = backlogEnd });
        return true;
    }

    public void Store(IParts parts)
    {
        if (_hasChanged)
            parts.Put(Part, [Version, .. Fields.Join(writer => writer.Each(_former.Values))]);
        _hasChanged = false;
    }

    /// <summary>The part may be missing or behind the roster. The deadline of a former member that it lacks begins
    /// now.</summary>
    public void Restore(IReadOnlyDictionary<string, byte[]> parts, Instant now)
    {
        foreach (var departure in parts.TryGetValue(Part, out var stored) ? Fields.Split(stored, Read) : [])
            _former[departure.Member] = departure;
        foreach (var subject in group.Roster.Acts.Select(static act => act.Change.Member.Address).Distinct())
        {
            if (group.Roster.Has(subject) || !_former.ContainsKey(subject))
                OnChange(subject, now);
        }
    }

    static Departure[] Read(ref CanonicalReader reader)
    {
        reader.Version(Version);
        return reader.Stored(static (ref r) => new Departure(r.Address(), new Instant(r.I64()), r.Flag()));
    }

    void Set(Departure departure) => (_former[departure.Member], _hasChanged) = (departure, true);

    /// <param name="IsClosed">All its messages have arrived.</param>
    sealed record Departure(IdentityAddress Member, Instant Deadline, bool IsClosed) : IWritten
    {
        public void Write(CanonicalWriter writer)
        {
            writer.B32(Member.Hash);
            writer.I64(Deadline.Ticks);
            writer.Flag(IsClosed);
        }
    }
}

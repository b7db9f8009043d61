using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>Detected misbehaviour of a member. Not responding does not count.</summary>
enum Offence : byte
{
    /// <summary>Seen by this member; the other two are proven to all.</summary>
    WrongShare,
    TwoDealings,
    TwoConfirms,
}

/// <summary>The state and services shared by the components of one member's <see cref="Group"/>.</summary>
sealed class GroupContext(IdentityKeys keys, Roster roster, GroupSettings settings, Entropy entropy)
{
    public IdentityKeys Keys => keys;

    public IdentityAddress Self => keys.Address;

    public Roster Roster => roster;

    public GroupSettings Settings => settings;

    public Entropy Entropy => entropy;

    public TimeSpan Phase => settings.PhaseOf(roster.Charter.Route);

    public GroupOutbox Outbox { get; } = new(keys.Address, roster, settings);

    public SortedDictionary<IdentityAddress, Offence> Blamed { get; } = [];

    public IGroupObserver? Observer { get; set; }

    public void Post(IdentityAddress to, QtrMessage letter) => Outbox.Post([to], letter);

    public void Post(IEnumerable<IdentityAddress> to, QtrMessage letter) => Outbox.Post(to, letter);

    public bool HasEquivocated(IdentityAddress member)
        => Blamed.GetValueOrDefault(member) is Offence.TwoDealings or Offence.TwoConfirms;

    public void Blame(IdentityAddress member, Offence offence)
    {
        if (!HasEquivocated(member))
            Blamed[member] = offence;
    }
}

using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Protocols.Comms.Groups;

/// <summary>The error and status texts of groups.</summary>
static class GroupErrors
{
    public static CommsRefused BadName { get; } = new(
        CommsError.NotAllowed, $"a group's name must be one line of 1 to {GroupSettings.NameBytesMax} bytes",
        "choose another name");

    public static CommsRefused Full { get; } = new(
        CommsError.GroupFull,
        $"a group is limited to {GroupSettings.MembersLimit} members and 1 MiB of membership changes",
        "remove a member, or make another group");

    public static CommsRefused Outside { get; } = new(
        CommsError.NotMember, "you are not in this group any more", "ask its members to add you again");

    public static CommsRefused TooLarge { get; } = new(
        CommsError.TooLarge, $"the message exceeds a group's limit of {Padding.DataBytesMax} bytes",
        "send it in parts");

    public static CommsRefused Busy { get; } = new(
        CommsError.RateLimited, "the group's send queue is full", "send it again in a moment");

    public static CommsRefused NoKey { get; } = new(
        CommsError.PeerSilent, "too many messages wait for the group's key",
        "send it again when a majority of the members is online, or remove those who are offline");

    public static CommsRefused NoMember(IdentityAddress who)
        => new(CommsError.NotMember, $"{who.ToShortString()} is not in this group", "name one of its members");

    public static CommsRefused OnlyAdmin(IdentityAddress admin)
        => new(CommsError.NotAllowed, "only the admin adds and removes members", $"ask {admin.ToShortString()}");

    public static string? TroubleOf(GroupContext group, Dkg? dkg, Ballots ballots)
    {
        List<string> lines = [];
        if (dkg?.Awaited.ToList() is [_, ..] awaited)
            lines.Add($"a new key waits for {string.Join(", ", awaited.Select(static one => one.ToShortString()))}");
        else if (dkg is { Failures: > 0 })
            lines.Add($"the members did not agree on a new key: attempt {dkg.Failures + 1} is under way");
        lines.AddRange(group.Blamed.Select(static one => one.Key.ToShortString() + one.Value switch
        {
            Offence.TwoDealings => " signed two different dealings",
            Offence.TwoConfirms => " confirmed two different keys",
            _ => " sent a wrong share",
        }));
        lines.AddRange(group.Outbox.CutOff.Select(static one
            => $"{one.ToShortString()} has a full backlog and misses messages until it is back online"));
        lines.AddRange(ballots.Open.Select(open
            => $"{(open.Change.Adds ? "adding" : "removing")} {open.Change.Member.Address.ToShortString()} has "
                + $"{open.Votes} of {Roster.MajorityOf(group.Roster.Members.Count)} votes"));
        return lines.Count == 0 ? null : string.Join("; ", lines);
    }
}

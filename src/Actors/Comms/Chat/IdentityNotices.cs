using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Protocols.Comms.Groups;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Actors.Comms.Chat;

/// <summary>Tells users that a node's identity was replaced, and how it gets back into its groups.</summary>
static class IdentityNotices
{
    /// <summary>One notice for each member whose node has another identity now.</summary>
    public static IEnumerable<string> Of(GroupInfo group, ContactList contacts)
    {
        var members = group.Members.Select(static member => member.Address).ToList();
        var replaced = members.FindAll(member => group.IsMember && contacts.SuccessorOf(member) is not null);
        var isStuck = group.Admins is [var admin]
            ? replaced.Contains(admin)
            : members.Count - replaced.Count < Roster.MajorityOf(members.Count);
        return replaced.Select(NoticeOf);

        string NoticeOf(IdentityAddress old)
        {
            var successor = contacts.SuccessorOf(old)!;
            var (name, who) = (successor.Card.Name, group.Admins.Count > 0 ? "the admin" : "a majority");
            // Other nodes choose the names, so none is put into a command that a user might paste.
            var remove = $"`quil chat remove GROUP {old.ToShortString()}`";
            if (members.Contains(successor.Address) && !isStuck)
                return $"the former identity of {name} is still a member; {who} removes it with {remove}";
            return $"{name} has a new identity and no longer receives this group's messages; " + (isStuck
                ? "the members cannot be changed without the old one, so that node must run `quil key restore`, "
                    + "or you create a new group"
                : $"verify it, then {who} runs `quil chat add GROUP NODE` and {remove}");
        }
    }
}

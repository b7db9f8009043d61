using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Comms.Contacts;
using QuilActors.Protocols.Comms.Identities;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Comms.Chat;

/// <param name="Key">The other node's public key, or the group's id.</param>
readonly record struct ChatId(bool IsGroup, Bytes32 Key)
{
    public static ChatId Parse(string name)
        => new(name.StartsWith('g'), new Bytes32(Convert.FromHexString(name[^(2 * Bytes32.Length)..])));

    public override string ToString() => $"{(IsGroup ? "group" : "node")}-{Key}";
}

/// <summary>From a conversation to its parent, whenever it has stored a change.</summary>
sealed record ConversationSummary(
    ChatId Id, string Title, IReadOnlyList<Person> People, Route Route, Trust Trust, long Last, long Unread,
    int Waiting, string? Trouble);

/// <summary>Resolves names and builds the user's view of contacts, groups and stored conversations. Other nodes choose
/// their own names, so an ambiguous name is refused.</summary>
sealed class ChatDirectory(Person self)
{
    const string ListHint = "see `quil chat ls`";

    public ContactList Contacts { get; set; } = new([], true);

    public Dictionary<Bytes32, GroupInfo> Groups { get; } = [];

    public Dictionary<ChatId, ConversationSummary> Summaries { get; } = [];

    /// <summary>The identity in use replaces one that was lost.</summary>
    public bool IsIdentityLost { get; set; }

    IEnumerable<ChatId> Ids => Contacts.Items.Select(static contact => new ChatId(false, contact.Card.Node))
        .Union(Groups.Keys.Select(static id => new ChatId(true, id))).Union(Summaries.Keys);

    public IReadOnlyList<ConversationView> All() => [.. Ids.Select(ViewOf).OrderBy(static view => view.IsGroup)
        .ThenBy(static view => view.Name, StringComparer.OrdinalIgnoreCase)];

    public Contact? ContactOf(ChatId id)
        => id.IsGroup ? null : Contacts.Items.FirstOrDefault(contact => contact.Card.Node == id.Key);

    public GroupInfo? GroupOf(ChatId id) => id.IsGroup ? Groups.GetValueOrDefault(id.Key) : null;

    /// <summary>The conversation with the node that has this identity, or had it last.</summary>
    public ChatId? IdOf(IdentityAddress address) => Contacts.Find(address) is { } contact
        ? new ChatId(false, contact.Card.Node)
        : Summaries.Values.FirstOrDefault(
            one => one is { Id.IsGroup: false, People: [var peer] } && peer.Address == address)?.Id;

    public Person PersonOf(IdentityAddress address) => address == self.Address ? self : new(address,
        Contacts.Find(address) is { } contact ? NameOf(new ChatId(false, contact.Card.Node)) : address.ToShortString());

    public bool IsTaken(string name) => AreAlike(name, self.Name) || Ids.Any(id => AreAlike(TitleOf(id), name));

    /// <returns>Null when the text names exactly one.</returns>
    public CommsRefused? Find(string text, out ChatId found)
    {
        text = text.Trim();
        var isAddress = IdentityAddress.TryParse(text, out var address, out var fault);
        List<ChatId> fitting = [.. Ids.Where(id => isAddress ? id == IdOf(address)
            : Bytes32.TryParse(text, out var key) ? id.Key == key
            : AreAlike(TitleOf(id), text) || AreAlike(LongNameOf(id), text))];
        found = fitting.FirstOrDefault();
        return fitting.Count switch
        {
            1 => null,
            > 1 => new(CommsError.NameTaken, $"{fitting.Count} nodes or groups have the name '{text}'",
                $"use one of: {string.Join(", ", fitting.Select(LongNameOf).Order(StringComparer.Ordinal))}"),
            _ when AreAlike(text, self.Name) || (isAddress && address == self.Address)
                => new(CommsError.UnknownName, $"{self.Name} is this node",
                    "name another node, or send from another one with --node"),
            _ when !isAddress && text.Length > IdentityAddress.TextChars / 2
                && AreAlike(text[..2], IdentityAddress.Prefix)
                => new(CommsError.BadBody, fault!, "copy it again from its owner's `quil key ls`"),
            _ => new(CommsError.UnknownName, $"no node or group is named '{text}'",
                IsIdentityLost ? IdentityActor.LostNotice : ListHint),
        };
    }

    public CommsRefused? FindContact(string text, out Contact contact)
    {
        var refused = Find(text, out var id);
        contact = ContactOf(id)!;
        if (refused is not null || contact is null)
            return refused ?? new(CommsError.UnknownName, $"'{text}' is not a node of this network", ListHint);
        return Summaries.GetValueOrDefault(id) is { Trust: not Trust.Unverified, People: [var known] } summary
            && (summary.Trust == Trust.Changed || known.Address != contact.Address)
            ? Conversation.NotTheVerified(NameOf(id))
            : null;
    }

    /// <summary>Null if messages can be sent.</summary>
    public CommsRefused? WhyClosed(ChatId id)
        => !Contacts.IsMember
            ? new(CommsError.NotMember, "this node is not a network member, so it cannot chat", "quil shard join")
            : id.IsGroup && !IsMemberOf(id)
            ? new(CommsError.NotMember, $"this node is not a member of {NameOf(id)}", "ask the group to add it")
            : !id.IsGroup && ContactOf(id) is null
            ? new(CommsError.NotMember, $"{NameOf(id)} has left the network", "see `quil shard members`")
            : null;

    public ConversationView ViewOf(ChatId id)
    {
        var (summary, group) = (Summaries.GetValueOrDefault(id), GroupOf(id));
        return new ConversationView(id.Key, NameOf(id), id.IsGroup, RouteOf(id),
            [.. PeopleOf(id).Select(person => ViewOf(person, group))], summary?.Last ?? 0, summary?.Unread ?? 0,
            summary?.Waiting ?? 0, group is { HasKey: true } ? group.Epoch : null,
            WhyClosed(id)?.Message ?? TroubleOf(id, group, summary));
    }

    /// <summary>The warnings that the conversation shows once.</summary>
    public IReadOnlyList<string> WarningsOf(ChatId id) => GroupOf(id) switch
    {
        { IsMember: false, Unsent: > 0 and var unsent } =>
        [
            $"{unsent} of your last messages could not be sent, because this node is no longer a member; "
                + "the group can add it again with `quil chat add`",
        ],
        { } group => [.. IdentityNotices.Of(group, Contacts)],
        _ => IsIdentityLost ? [IdentityActor.LostNotice] : [],
    };

    public Route RouteOf(ChatId id) => GroupOf(id)?.Route ?? Summaries.GetValueOrDefault(id)?.Route ?? Route.Mesh;

    public IReadOnlyList<Person> PeopleOf(ChatId id)
        => ContactOf(id) is { } contact ? [PersonOf(contact.Address)]
            : GroupOf(id) is { } group ? [.. group.Members.Select(member => PersonOf(member.Address))]
            : Summaries.GetValueOrDefault(id)?.People ?? [];

    public static bool AreAlike(string one, string other) => one.Equals(other, StringComparison.OrdinalIgnoreCase);

    /// <summary>Until the group has recovered, the conversation supplies the members and queues messages.</summary>
    bool IsMemberOf(ChatId id) => GroupOf(id)?.IsMember ?? PeopleOf(id).Any(person => person.Address == self.Address);

    PersonView ViewOf(Person person, GroupInfo? group)
    {
        var isSelf = person.Address == self.Address;
        var summary = IdOf(person.Address) is { } id ? Summaries.GetValueOrDefault(id) : null;
        return new PersonView(person.Name, $"{person.Address}", isSelf || Contacts.Find(person.Address)?.IsHere == true,
            group?.Admins.Contains(person.Address) == true,
            summary?.People is [var known] && known.Address == person.Address ? summary.Trust : Trust.Unverified,
            isSelf ? null : SafetyNumber.Of(self.Address, person.Address));
    }

    /// <summary>In a direct chat, a warning is shown here only until there is a history to hold it.</summary>
    string? TroubleOf(ChatId id, GroupInfo? group, ConversationSummary? summary)
    {
        var warnings = group is not null || summary is null ? WarningsOf(id) : [];
        var text = string.Join("; ", warnings.Append(group?.Trouble ?? summary?.Trouble).OfType<string>());
        return text.Length == 0 ? null : text;
    }

    string TitleOf(ChatId id)
        => ContactOf(id)?.Card.Name ?? GroupOf(id)?.Name ?? Summaries.GetValueOrDefault(id)?.Title ?? "";

    string LongNameOf(ChatId id) => $"{TitleOf(id)}~{id.Key.ToShortString()}";

    string NameOf(ChatId id)
    {
        var title = TitleOf(id);
        return AreAlike(title, self.Name) || Ids.Any(other => other != id && AreAlike(TitleOf(other), title))
            ? LongNameOf(id)
            : title;
    }
}

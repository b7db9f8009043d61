using Akka.Actor;
using QuilActors.Actors.Comms.Contacts;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Actors.Comms.Chat;

/// <summary>/user/comms/chat: a child for each conversation. It turns the names that people use into identities and
/// groups.</summary>
sealed class ChatSupervisor : BackoffSupervisor
{
    /// <summary>Messages buffered until the contacts are known and the conversations have recovered.</summary>
    const int EarlyMax = 256;

    /// <summary>Shorter than any caller's timeout, so that an abandoned request is not executed later.</summary>
    static readonly TimeSpan BufferTimeout = Deadlines.Replica;

    readonly Person _self;
    readonly Vault _vault;
    readonly IActorRef _comms, _mix;
    readonly ChildRegistry _roll;
    readonly ChatDirectory _book;
    readonly Queue<(object Message, IActorRef Sender)> _early = [];
    bool _hasContacts, _isReady;

    ChatSupervisor(Person self, Vault vault, IActorRef comms, IActorRef mix)
    {
        (_self, _vault, _comms, _mix, _roll, _book) = (self, vault, comms, mix, new(vault, "comms/chat"), new(self));
        ReceiveAsync(Background.Handler<ChildRegistry.Load>(_ => LoadAsync()));
        Receive<ContactList>(contacts =>
        {
            (_book.Contacts, _hasContacts) = (contacts, true);
            foreach (var name in _roll.Names)
                Introduce(ChatId.Parse(name));
            Begin();
        });
        Receive<IdentityLost>(lost =>
        {
            _book.IsIdentityLost = lost.Replacement == self.Address;
            foreach (var name in _roll.Names)
                Introduce(ChatId.Parse(name));
        });
        Receive<ConversationSummary>(summary =>
        {
            _book.Summaries[summary.Id] = summary;
            Begin();
        });
        ReceiveAsync(Background.Handler<GroupInfo>(OnGroupAsync));
        // Groups that are still starting will announce themselves.
        Receive<CommsRefused>(_ => { });
        Receive<EarlyDue>(_ => DrainBuffered());
        Receive<object>(_ => !_isReady, Hold);
        Receive<ListConversations>(_ => Sender.Tell(new ItemList<ConversationView>(_book.All())));
        ReceiveAsync(Background.Handler<FoundGroup>(async found => Answer(await CreateGroupAsync(found))));
        ReceiveAsync(Background.Handler<ChatOrder>(
            async order => Answer(_book.Find(order.With, out var id) ?? await DoAsync(id, order))));
        ReceiveAsync(Background.Handler<GroupReceived>(came => ForwardAsync(new ChatId(true, came.Group), came)));
        ReceiveAsync(Background.Handler<SessionLost>(lost => ForwardAsync(_book.IdOf(lost.Peer), lost)));
        ReceiveAsync(Background.Handler<PrivateReceived>(async came =>
        {
            // A sender whose identity was replaced resends under the new one.
            if (came.Reader == Reader.Chat && _book.IdOf(came.From.Address) is { } id)
                await ForwardAsync(id, came);
            else
                Sender.Tell(new PrivateTaken(came.Number));
        }));
    }

    public static Props Props(Person self, Vault vault, IActorRef comms, IActorRef mix)
        => NodeProps.Of(() => new ChatSupervisor(self, vault, comms, mix));

    protected override void OnStarted(string name, IActorRef child)
    {
        _comms.Tell(new WantContacts());
        Introduce(ChatId.Parse(name));
    }

    async Task LoadAsync()
    {
        await _roll.LoadAsync();
        foreach (var name in _roll.Names)
            Wake(ChatId.Parse(name));
        _comms.Tell(new ListGroups());
    }

    void Hold(object message)
    {
        _comms.Tell(new WantContacts());
        if (_early.Count == 0)
            Timers.StartSingleTimer("early", new EarlyDue(), BufferTimeout);
        _early.Enqueue((message, Sender));
        if (_early.Count == EarlyMax)
            DrainBuffered();
    }

    void Begin()
    {
        if (!_isReady && _hasContacts && _book.Summaries.Count >= _roll.Names.Count)
            DrainBuffered();
    }

    // One conversation that cannot be read does not keep the others waiting.
    void DrainBuffered()
    {
        _isReady = _hasContacts;
        while (_early.TryDequeue(out var early))
        {
            if (_isReady || early.Message is SessionLost)
                Self.Tell(early.Message, early.Sender);
            else if (early.Message is IChatMessage)
                early.Sender.Tell(CommsNames.Starting("contacts"));
        }
    }

    void Answer(object? answer)
    {
        if (answer is not null)
            Sender.Tell(answer);
    }

    /// <returns>Null when the conversation answers.</returns>
    async Task<object?> DoAsync(ChatId id, ChatOrder order) => order switch
    {
        ShowConversation => _book.ViewOf(id),
        ReadLines when !_roll.Names.Contains($"{id}") => new ChatLines([]),
        Say say => _book.WhyClosed(id) ?? await WhyNotOnAsync(id, say.Route) ?? await ForwardAsync(id, say),
        VerifyPeer when id.IsGroup => new CommsRefused(
            CommsError.BadBody, "a group has no safety number", "verify its members one by one"),
        AddMember or RemoveMember or Heal when !id.IsGroup => new CommsRefused(
            CommsError.BadBody, $"{order.With} is a node, not a group", "see `quil chat ls`"),
        AddMember add => _book.FindContact(add.Member, out var contact)
            ?? await AskGroupsAsync(new AddToGroup(id.Key, contact.Card.Identity)),
        RemoveMember remove => MemberOf(id, remove.Member) is { } member
            ? await AskGroupsAsync(new RemoveFromGroup(id.Key, member.Address))
            : new CommsRefused(CommsError.UnknownName, $"'{remove.Member}' is not a member", "see `quil chat who`"),
        Heal => await AskGroupsAsync(new HealGroup(id.Key)),
        _ => await ForwardAsync(id, order),
    };

    Person? MemberOf(ChatId id, string? name) => name is null ? _self : _book.PeopleOf(id).FirstOrDefault(
        person => ChatDirectory.AreAlike(person.Name, name.Trim())
            || ChatDirectory.AreAlike($"{person.Address}", name.Trim()));

    async Task<CommsRefused?> WhyNotOnAsync(ChatId id, Route? chosen)
    {
        var usual = _book.RouteOf(id);
        return id.IsGroup && (chosen ?? usual) != usual
            ? new(CommsError.BadBody, $"this group talks {(usual == Route.Mix ? "through the mix" : "over the mesh")}",
                "a group's route cannot be changed; create another group")
            : await WakeAsync(chosen ?? usual);
    }

    async Task<CommsRefused?> WakeAsync(Route route)
        => route == Route.Mix ? await AskAsync(_mix, new WakeMix()) as CommsRefused : null;

    async Task<object> CreateGroupAsync(FoundGroup found)
    {
        var (name, members) = (found.Name.Trim(), new List<IdentityRecord>());
        if (_book.IsTaken(name))
            return new CommsRefused(CommsError.NameTaken, $"the name '{name}' is already taken", "choose another name");
        foreach (var member in found.Members.Where(member => !ChatDirectory.AreAlike(member.Trim(), _self.Name)))
        {
            if (_book.FindContact(member, out var contact) is { } refused)
                return refused;
            members.Add(contact.Card.Identity);
        }
        return await WakeAsync(found.Route)
            ?? await AskGroupsAsync(
                new CreateGroup(name, [.. members.Distinct()], found.Route) { Policy = found.Policy });
    }

    async Task<object> AskGroupsAsync(IGroupsMessage order)
    {
        var answer = await AskAsync(_comms, order);
        if (answer is not GroupInfo group)
            return answer;
        await OnGroupAsync(group);
        return new ChatDone($"{group.Id}");
    }

    static async Task<object> AskAsync(IActorRef actor, object question)
    {
        try
        {
            return await actor.Ask<object>(question, Deadlines.Write);
        }
        catch (AskTimeoutException e)
        {
            return new CommsRefused(CommsError.NotReady, e.Message, "the node is busy; see `quil log`");
        }
    }

    async Task OnGroupAsync(GroupInfo group)
    {
        _book.Groups[group.Id] = group;
        await OpenAsync(new ChatId(true, group.Id));
        Introduce(new ChatId(true, group.Id));
    }

    async Task<CommsRefused?> ForwardAsync(ChatId? id, object message)
    {
        var child = id is null ? null : await OpenAsync(id.Value);
        child?.Forward(message);
        return child is null ? CommsNames.Starting($"chat/{id}") : null;
    }

    async Task<IActorRef?> OpenAsync(ChatId id)
    {
        await _roll.AddAsync($"{id}");
        return Wake(id);
    }

    IActorRef? Wake(ChatId id) => Keep($"{id}", () => ConversationActor.Props(id, _self, _vault, _comms));

    void Introduce(ChatId id)
    {
        if (_hasContacts && (_book.ContactOf(id) is not null || _book.GroupOf(id) is not null))
            Find($"{id}")?.Tell(new ChatParticipants(_book.PeopleOf(id), _book.GroupOf(id), _book.WarningsOf(id)));
    }

    sealed record EarlyDue;
}

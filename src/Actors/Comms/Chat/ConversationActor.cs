using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Comms.Groups;
using QuilActors.Actors.Comms.Sessions;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Comms.Chat;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Comms.Chat;

/// <summary>Gives a conversation its current participants.</summary>
/// <param name="Group">Null in a direct chat.</param>
sealed record ChatParticipants(IReadOnlyList<Person> People, GroupInfo? Group, IReadOnlyList<string> Warnings)
    : IDeadLetterSuppression;

/// <summary>The actor that runs and persists one <see cref="Conversation"/>.</summary>
sealed class ConversationActor : EncryptedActor
{
    static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);
    static readonly ExponentialBackoff Reminders = new(TimeSpan.FromMinutes(10), TimeSpan.FromMinutes(10_240));

    readonly ChatId _id;
    readonly Person _self;
    readonly IActorRef _comms;
    readonly ChatArchiveStore _archive = new(Context.System.Events().Journal!);

    /// <summary>Routes with a message that is being submitted or awaits a retry.</summary>
    readonly HashSet<Route> _busy = [];
    Conversation _conversation = null!;
    string? _trouble;
    int _reminders;
    bool _canSend, _isArchiving;

    ConversationActor(ChatId id, Person self, Vault vault, IActorRef comms)
        : base(vault)
    {
        (_id, _self, _comms) = (id, self, comms);
        Input<ChatParticipants>(OnParticipants);
        Input<Say>(say => Answer((object?)_conversation.Say(say.Text, say.Route, Now)
            ?? new ChatLines([ViewOf(History.Recent[^1], isWaiting: true)])));
        Input<VerifyPeer>(verify => Answer((object?)_conversation.Verify(verify.SafetyNumber) ?? Done));
        Input<MarkRead>(read =>
        {
            _conversation.MarkRead(read.Line);
            Answer(Done);
        });
        Input<ClearHistory>(_ => Clear());
        Input<ReadLines>(Read);
        Input<PrivateReceived>(OnPrivate);
        Input<GroupReceived>(OnGroup);
        Input<SessionLost>(_ =>
        {
            _conversation.Notice("the stored session could not be read; a new one begins", Now);
            _conversation.HandOverAgain();
        });
        Input<HandedOver>(OnHandedOver);
        Input<RetryDue>(due => _busy.Remove(due.Route));
        Input<ReminderDue>(_ =>
        {
            _reminders++;
            _conversation.Remind();
        });
        Command<PageArchived>(shelved =>
        {
            _isArchiving = false;
            if (shelved.Last == 0)
                return;
            History.OnShelved(shelved.Last);
            AskWrite();
        });
    }

    public override string PersistenceId => HiddenId;

    private protected override string StreamName => $"comms/chat/{_id}";

    History History => _conversation.History;

    ChatDone Done => new($"{_id.Key}");

    ConversationSummary Summary
        => new(_id, _conversation.Title, _conversation.People, _conversation.Route, _conversation.Trust,
        History.Last, _conversation.Unread, _conversation.UnconfirmedLines.Count, _trouble);

    public static Props Props(ChatId id, Person self, Vault vault, IActorRef comms)
        => NodeProps.Of(() => new ConversationActor(id, self, vault, comms));

    protected override void Restore(IReadOnlyDictionary<string, byte[]> parts, bool isLost)
    {
        _conversation = new Conversation(_self, parts, Notes, Entropy);
        if (isLost)
            _conversation.OnLost(Now);
        AskWrite();
    }

    /// <summary>The peer may have been restored too, from a copy without lines that its session had taken.</summary>
    private protected override void OnRolledBack() => _conversation.HandOverAgain();

    protected override void Collect()
    {
        TellSummary();
        foreach (var route in (Route[])[Route.Mesh, Route.Mix])
        {
            if (_canSend && _conversation.NextOn(route) is { } next && _busy.Add(route))
                HandOver(next);
        }
        if (!_isArchiving && History.FullPage is { } page)
            ArchivePage(History.Archive, page);
        TimeReminder();
    }

    /// <summary>Backs off to one reminder a week, because each stays queued while the peer is offline.</summary>
    void TimeReminder()
    {
        var due = new ReminderDue();
        if (_conversation.UnconfirmedLines.Count == 0)
        {
            _reminders = 0;
            Timers.Cancel(due);
        }
        else if (!Timers.IsTimerActive(due))
            Timers.StartSingleTimer(due, due, Reminders.At(_reminders));
    }

    void TellSummary()
    {
        var summary = Summary;
        WhenStored(() => Context.Parent.Tell(summary));
    }

    // The reply follows the summary, so the caller's next query to the parent sees the change.
    void Answer(object answer)
    {
        var asker = Sender;
        TellSummary();
        WhenStored(() => asker.Tell(answer));
    }

    void OnParticipants(ChatParticipants company)
    {
        // Until the group has a key, messages stay here, where the user sees them as pending.
        _canSend = company.Group is null or { IsMember: true, HasKey: true };
        if (company.Group is { } group)
            _conversation.OnGroup(group.Name, group.Route, company.People, Now);
        else
            _conversation.OnPeer(company.People[0], Now);
        _conversation.Warn(company.Warnings, Now);
    }

    void HandOver(Unconfirmed line)
    {
        var data = Fields.Join(line.Remark.Write);
        object order = _id.IsGroup
            ? new SendToGroup(_id.Key, data)
            : new SendPrivate(_conversation.People[0].Address, line.Route, Reader.Chat, data, line.Line);
        WhenStored(() => Background.Pipe(() => _comms.Ask<object>(order, Deadlines.Write), Self,
            success: answer => new HandedOver(line.Line, line.Route, order, answer),
            failure: _ => new HandedOver(line.Line, line.Route, order, null)));
    }

    void OnHandedOver(HandedOver over)
    {
        _trouble = ((over.Answer as PrivateRefused)?.Why ?? over.Answer as CommsRefused)?.Message;
        if (over.Answer is GroupInfo)
            _conversation.OnConfirmed(over.Line);
        else if (over is { Answer: PrivateQueued, Order: SendPrivate sent }
            && sent.To == _conversation.People[0].Address)
            _conversation.OnHandedOver(over.Line);
        else
        {
            Timers.StartSingleTimer(over.Route, new RetryDue(over.Route), RetryAfter);
            return;
        }
        _busy.Remove(over.Route);
    }

    void OnPrivate(PrivateReceived came)
    {
        var (session, taken) = (Sender, new PrivateTaken(came.Number));
        if (!Canonical.TryRead<Remark>(came.Data.Span, out var remark) || remark.IsReceipt)
        {
            if (remark is not null)
                _conversation.OnReceipt(remark.Id);
            WhenStored(() => session.Tell(taken));
            return;
        }
        _conversation.Hear(_conversation.Title, default, came.Route, remark, Now);
        var receipt = new SendPrivate(came.From.Address, came.Route, Reader.Chat, Fields.Join(remark.Receipt.Write), 0);
        // The session redelivers until the receipt is queued. If the outbox is full, the author will resend.
        WhenStored(() => Background.Pipe(() => _comms.Ask<object>(receipt, Deadlines.Write), session,
            success: _ => taken, failure: _ => new PrivateTaken(0)));
    }

    void OnGroup(GroupReceived came)
    {
        if (Canonical.TryRead<Remark>(came.Data.Span, out var remark) && !remark.IsReceipt)
        {
            var name = _conversation.People.FirstOrDefault(person => person.Address == came.From)?.Name;
            _conversation.Hear(name ?? came.From.ToShortString(), came.From, _conversation.Route, remark, Now);
        }
        Answer(new GroupTaken(came.Number));
    }

    void ArchivePage(ChatArchive shelf, IReadOnlyList<ChatLine> page)
    {
        _isArchiving = true;
        WhenStored(() => Background.Pipe(
            () => _archive.TryPutAsync(shelf, shelf.PageOf(page[0].Number), shelf.Close(page, Entropy), Now), Self,
            success: isPut => new PageArchived(isPut ? page[^1].Number : 0), failure: _ => new PageArchived(0)));
    }

    void Clear()
    {
        var (shelf, asker, done) = (History.Archive, Sender, Done);
        _conversation.Clear();
        TellSummary();
        WhenForgotten(() => Background.Pipe(() => _archive.DeleteAsync(shelf), asker, success: () => done));
    }

    void Read(ReadLines read)
    {
        var first = Math.Max(
            Math.Min(read.After ?? History.Last - read.Limit, History.Last) + 1, History.Archive.First);
        var last = Math.Min(first + read.Limit - 1, History.Last);
        var recent = History.Recent.Where(line => line.Number >= first && line.Number <= last).ToList();
        var (asker, shelf, waiting) = (Sender, History.Archive, _conversation.UnconfirmedLines.ToHashSet());
        WhenStored(() => Background.Pipe(() => _archive.ReadAsync(shelf, first, last - recent.Count), asker,
            success: older => older is null
                ? new CommsRefused(CommsError.StateCorrupt, $"some of the lines {first} to {last} cannot be read",
                    "the journal is damaged; ask for newer lines")
                : new ChatLines(
                    [.. older.Concat(recent).Select(line => ViewOf(line, waiting.Contains(line.Number)))])));
    }

    static ChatLineView ViewOf(ChatLine line, bool isWaiting)
        => new(line.Number, line.Kind, line.Route, line.At, line.From, line.Text, isWaiting);

    /// <param name="Answer">Null when none came.</param>
    sealed record HandedOver(long Line, Route Route, object Order, object? Answer) : IDeadLetterSuppression;

    sealed record RetryDue(Route Route);

    sealed record ReminderDue;

    /// <param name="Last">0 on failure; the next change triggers a retry.</param>
    sealed record PageArchived(long Last) : IDeadLetterSuppression;
}

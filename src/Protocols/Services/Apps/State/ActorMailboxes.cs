using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The effects of <see cref="ActorMailboxes{TSender}"/>.</summary>
interface IMailboxOutput<in TSender>
{
    /// <summary>Runs a message, activating the actor if necessary.</summary>
    void Run(ActorRequest request, Instant deadline);

    void Passivate(ActorKey actor);

    void Reply(TSender sender, ActorReply reply);
}

/// <summary>The bounded mailboxes of a class's active actors on one node. Each actor gets one message at a time. Mail
/// waits here, so none is lost while an actor stops. Times are steady.</summary>
sealed class ActorMailboxes<TSender>(IMailboxOutput<TSender> output, int activeMax = ActorLimits.ActiveMax)
{
    readonly Dictionary<ActorKey, Mailbox> _active = [];

    /// <summary>Least recently used first.</summary>
    readonly LinkedList<(ActorKey Actor, Instant Since)> _idle = [];
    int _bytes;

    public int Active => _active.Count;

    public int Waiting => _active.Values.Sum(mailbox => mailbox.Waiting.Count);

    public Instant? NextPassivation => _idle.First is { } oldest ? oldest.Value.Since + ActorLimits.Idle : null;

    public void OnRequest(ActorRequest request, TSender sender, Instant now)
    {
        var actor = request.Message.Actor;
        if (Overload(request.Message) is { } reason)
        {
            output.Reply(sender, ActorReply.Overloaded(reason));
            return;
        }
        if (!_active.TryGetValue(actor, out var mailbox))
        {
            if (_active.Count >= activeMax)
                PassivateOldest();
            mailbox = _active[actor] = new();
        }
        _bytes += request.Message.Arguments.Length;
        mailbox.Waiting.Enqueue(new(request, sender, now + request.TimeLeft));
        if (mailbox is { Running: null, IsStopping: false })
            RunNext(actor, mailbox, now);
    }

    public void OnHandled(ActorKey actor, ActorReply reply, Instant now)
    {
        var mailbox = _active[actor];
        Finish(mailbox.Running!, reply);
        RunNext(actor, mailbox, now);
    }

    /// <summary>The actor has been passivated, or has crashed.</summary>
    public void OnStopped(ActorKey actor, Instant now)
    {
        var mailbox = _active[actor];
        if (mailbox.Running is { } interrupted)
            Finish(interrupted, ActorReply.InDoubt($"the actor {actor} stopped"));
        (mailbox.IsStopping, mailbox.IsStarted) = (false, false);
        RunNext(actor, mailbox, now);
    }

    public void OnTick(Instant now)
    {
        while (NextPassivation is { } due && due <= now)
            PassivateOldest();
    }

    /// <summary>Answers all senders, so that they need not wait for their timeouts.</summary>
    public void Close()
    {
        const string Reason = "the actor's class stopped";
        foreach (var mailbox in _active.Values)
        {
            if (mailbox.Running is { } interrupted)
                Finish(interrupted, ActorReply.InDoubt(Reason));
            foreach (var mail in mailbox.Waiting)
                Finish(mail, ActorReply.Retry(Reason));
        }
    }

    string? Overload(ActorMessage message)
    {
        if (_bytes + message.Arguments.Length > ActorLimits.MailboxBytesMax)
            return $"{ActorLimits.MailboxBytesMax >> 20} MiB of messages wait for {message.Actor.Class}; try again";
        if (_active.TryGetValue(message.Actor, out var mailbox))
        {
            return mailbox.Waiting.Count < ActorLimits.MailboxMax ? null
                : $"{ActorLimits.MailboxMax} messages wait for {message.Actor}; try again, or use more actors";
        }
        return _active.Count < activeMax || _idle.Count > 0 ? null
            : $"{activeMax} actors of {message.Actor.Class} are busy; try again";
    }

    void RunNext(ActorKey actor, Mailbox mailbox, Instant now)
    {
        if (mailbox.IdleEntry is { List: not null } entry)
            _idle.Remove(entry);
        while (mailbox.Waiting.TryPeek(out var late) && late.Deadline <= now)
            Finish(mailbox.Waiting.Dequeue(), ActorReply.Retry($"the actor {actor} is busy"));
        mailbox.Running = mailbox.Waiting.TryDequeue(out var next) ? next : null;
        mailbox.IsStarted |= next is not null;
        if (next is not null)
            output.Run(next.Request, next.Deadline);
        else if (mailbox.IsStarted)
            mailbox.IdleEntry = _idle.AddLast((actor, now));
        else
            _active.Remove(actor);
    }

    void PassivateOldest()
    {
        var actor = _idle.First!.Value.Actor;
        _idle.RemoveFirst();
        _active[actor].IsStopping = true;
        output.Passivate(actor);
    }

    void Finish(Mail mail, ActorReply reply)
    {
        _bytes -= mail.Request.Message.Arguments.Length;
        output.Reply(mail.Sender, reply);
    }

    sealed record Mail(ActorRequest Request, TSender Sender, Instant Deadline);

    sealed class Mailbox
    {
        public Queue<Mail> Waiting { get; } = [];

        public Mail? Running { get; set; }

        public bool IsStarted { get; set; }

        public bool IsStopping { get; set; }

        public LinkedListNode<(ActorKey Actor, Instant Since)>? IdleEntry { get; set; }
    }
}

using Akka.Actor;
using QuilActors.Actors.Machines;

namespace QuilActors.Actors.Shards;

/// <summary>The result of a request executed for the other machine; null if no answer came.</summary>
sealed record ShardRpcReply(ulong Ticket, object? Answer);

/// <summary>RPC over a shard channel, for the actor at one end: matches replies to callers by ticket.</summary>
sealed class ShardRpc(IActorRef line)
{
    /// <summary>Longer than any caller's timeout.</summary>
    static readonly TimeSpan Patience = Deadlines.Files;

    readonly Dictionary<ulong, (IActorRef Sender, object Question)> _asked = [];
    ulong _tickets;

    /// <summary>The number of pending requests.</summary>
    public int Open => _asked.Count;

    /// <summary>Sends a message to the other machine. Any reply goes to the sender.</summary>
    public void Send(object message, IActorRef sender)
    {
        if (!ShardRpcCodec.IsRequest(message))
        {
            line.Tell(new LineWord(ShardRpcCodec.Write(ShardRpcKind.Told, 0, message)));
            return;
        }
        _asked.Add(++_tickets, (sender, message));
        line.Tell(new LineWord(ShardRpcCodec.Write(ShardRpcKind.Asked, _tickets, message)));
    }

    public void Answer(ShardRpcReply answer) => line.Tell(new LineWord(ShardRpcCodec.Write(
        answer.Answer is null ? ShardRpcKind.Unanswered : ShardRpcKind.Answered, answer.Ticket, answer.Answer)));

    /// <summary>Decodes a message and delivers it to its caller if it is a reply.</summary>
    /// <returns>Any other message, with its ticket if it is a request; null for a reply.</returns>
    /// <exception cref="InvalidDataException">The message cannot be decoded.</exception>
    public (object Message, ulong Ticket)? Receive(LineWord word)
    {
        if (!ShardRpcCodec.TryRead(word.Bytes.Span, out var kind, out var ticket, out var message))
            throw new InvalidDataException($"cannot decode a remote shard message of {word.Bytes.Length} bytes");
        if (kind is ShardRpcKind.Told or ShardRpcKind.Asked)
            return (message!, ticket);
        if (_asked.Remove(ticket, out var asked) && message is not null)
            asked.Sender.Tell(message);
        return null;
    }

    /// <summary>Executes a remote request on a local actor and pipes back a <see cref="ShardRpcReply"/>.</summary>
    public static void Ask(IActorRef whom, object question, ulong ticket, IActorRef asker)
        => Background.Pipe(() => whom.Ask<object>(question, Patience), asker,
            success: answer => new ShardRpcReply(ticket, answer), failure: _ => new ShardRpcReply(ticket, null));

    /// <summary>Fails the pending writes as soon as the channel closes. Their outcome is unknown.</summary>
    public void End()
    {
        foreach (var (sender, question) in _asked.Values)
        {
            if (question is WriteOps)
                sender.Tell(new ShardFailed(ShardFault.Busy, "the shard's machine disconnected"), ActorRefs.NoSender);
        }
        _asked.Clear();
    }
}

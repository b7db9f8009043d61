using Akka.Actor;
using QuilActors.Protocols.BlossomSub;
using QuilActors.Protocols.Peers;

namespace QuilActors.Actors.Topics;

/// <summary>To /user/topics: subscribe a topic. Every message of others comes to the validator as a
/// <see cref="Candidate"/>; it is forwarded only after <see cref="Verdict.Accept"/>. A second JoinTopic replaces the
/// validator. When the validator stops, the topic is left.</summary>
sealed record JoinTopic(string Topic, IActorRef Validator)
{
    /// <summary>The expected message rate, used to score peers. Null selects the default, which expects little traffic
    /// and does not penalise silence.</summary>
    public double? MessagesPerSecond { get; init; }

    /// <summary>Validation is slow, so duplicates that arrive up to two seconds later still earn credit.</summary>
    public bool ValidatesSlowly { get; init; }
}

/// <summary>To /user/topics: unsubscribe.</summary>
sealed record LeaveTopic(string Topic);

/// <summary>To /user/topics: subscribe to every slice of a mask of 1 to 64 bytes. Matches messages whose mask has the
/// same length and a subset of the bits. If several joined masks cover a message, the first validates it and the others
/// get <see cref="MessageAccepted"/>. <see cref="Candidate.Topic"/> is <c>mask:</c> followed by the message's own mask
/// in hex.</summary>
sealed record JoinMask(ReadOnlyMemory<byte> Mask, IActorRef Validator)
{
    /// <summary>As <see cref="JoinTopic.MessagesPerSecond"/>, for each slice.</summary>
    public double? MessagesPerSecond { get; init; }

    /// <summary>Matches only this exact mask, not its subsets.</summary>
    public bool Exact { get; init; }
}

/// <summary>To /user/topics: join a topic and pass its messages on without looking into them; nothing is delivered
/// here. Left by <see cref="LeaveTopic"/>.</summary>
sealed record RelayTopic(string Topic);

/// <summary>The same for every slice of a mask; left by <see cref="LeaveMask"/>.</summary>
sealed record RelayMask(ReadOnlyMemory<byte> Mask);

/// <summary>To /user/topics: unsubscribe a mask.</summary>
sealed record LeaveMask(ReadOnlyMemory<byte> Mask);

/// <summary>To /user/topics: as <see cref="Publish"/>, to those who subscribe all bits of a mask.</summary>
sealed record PublishToMask(ReadOnlyMemory<byte> Mask, ReadOnlyMemory<byte> Data);

/// <summary>To the validator of a mask: another one accepted this message, which its mask covers too.</summary>
sealed record MessageAccepted(string Topic, PeerId Author, PeerId From, ReadOnlyMemory<byte> Data);

/// <summary>To /user/topics: wait until so many peers subscribe a topic (or a mask, by its name). Answered by
/// <see cref="PeersThere"/>.</summary>
sealed record WaitForPeers(string Topic, int Peers, TimeSpan Deadline);

/// <param name="Peers">Subscribers that could be written to; fewer than asked for when the deadline has passed.</param>
sealed record PeersThere(string Topic, int Peers);

/// <summary>To /user/topics: send own data, at most about 1 MiB less 1 KiB. Answered by <see cref="Published"/> or
/// <see cref="PublishFailed"/>. Own messages are not echoed to the validator.</summary>
sealed record Publish(string Topic, ReadOnlyMemory<byte> Data)
{
    /// <summary>False: a message that nobody gets is <see cref="PublishFailed"/> with NoPeers.</summary>
    public bool AllowNoPeers { get; init; } = true;

    /// <summary>How long the answer may wait for peers whose queue is full; null takes the setting.</summary>
    public TimeSpan? Wait { get; init; }
}

/// <param name="Recipients">Peers it was queued for; 0 is possible.</param>
sealed record Published(int Recipients)
{
    /// <summary>Peers whose queue stayed full until the deadline: gossip may still bring it to them.</summary>
    public int Dropped { get; init; }
}

/// <param name="Reason">MessageTooLarge, BadKey, NoPeers or NodeStopped.</param>
sealed record PublishFailed(string Topic, string Reason);

/// <summary>To a validator: is this message good? Answer the sender with <see cref="Validated"/> within
/// <see cref="TopicsSettings.ValidationTimeout"/>; later it counts as <see cref="Verdict.LocalFault"/>.</summary>
/// <param name="Author">Whose signature the message has.</param>
/// <param name="From">The peer that sent it to us.</param>
sealed record Candidate(long Ticket, string Topic, PeerId Author, PeerId From, ReadOnlyMemory<byte> Data);

/// <summary>The answer to a <see cref="Candidate"/>.</summary>
sealed record Validated(long Ticket, Verdict Verdict);

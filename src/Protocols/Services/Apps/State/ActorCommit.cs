namespace QuilActors.Protocols.Services.Apps;

/// <param name="Token">The version that set the alarm. The queued message of a replaced alarm has another.</param>
sealed record ActorAlarm(long Time, long Token);

/// <summary>A snapshot of an actor's storage.</summary>
/// <param name="Version">0 for an actor without values and alarm. Any other version is never used twice.</param>
sealed record ActorState(long Version, IReadOnlyDictionary<string, byte[]> Values, ActorAlarm? Alarm = null);

/// <summary>The changes of one transaction to an actor's storage.</summary>
/// <param name="Values">A null value deletes the key.</param>
sealed record ActorWrites(IReadOnlyDictionary<string, byte[]?> Values)
{
    /// <summary>Whether all earlier values are deleted first.</summary>
    public bool DeletesAll { get; init; }

    /// <summary>Whether <see cref="AlarmTime"/> replaces the alarm.</summary>
    public bool SetsAlarm { get; init; }

    public long? AlarmTime { get; init; }

    public ActorAlarm? AlarmAfter(ActorAlarm? before, long version)
        => !SetsAlarm ? before : AlarmTime is { } time ? new(time, version) : null;
}

/// <summary>A send to a queue or topic, as a call of the service table.</summary>
sealed record ServiceSend(string Service, string Action, byte[] Input);

/// <summary>A request to apply all effects of a message atomically, provided that the state which it read is current
/// (optimistic concurrency control).</summary>
/// <param name="Actor">Null for a send by a handler, which has read no state.</param>
sealed record ActorCommit(ActorReply Reply, ActorKey? Actor = null, long Version = 0)
{
    public ActorCallId? CallId { get; init; }

    /// <inheritdoc cref="ActorRequest.IsInDoubt"/>
    public bool IsInDoubt { get; init; }

    /// <summary>The queue message to delete.</summary>
    public MessageRef? Queued { get; init; }

    public ActorWrites? Writes { get; init; }

    public IReadOnlyList<ServiceSend>? Sends { get; init; }

    public IReadOnlyList<ActorMessage>? Messages { get; init; }

    internal bool HasEffects => Writes is not null || Sends is [_, ..] || Messages is [_, ..];

    /// <summary>The commit of a failure. It has no effects and leaves the queue message for another attempt.</summary>
    public ActorCommit AsFailure(ActorReply reply)
        => new(reply, Actor, Version) { CallId = CallId, IsInDoubt = IsInDoubt };
}

/// <summary>The response to an <see cref="ActorCommit"/>. Exactly one property is set.</summary>
/// <param name="Version">It was applied, and this is the actor's version.</param>
/// <param name="Conflict">The state has changed to this. The method must run again.</param>
/// <param name="Instead">It was not applied, and this is the reply, for example that of an earlier attempt.</param>
sealed record ActorCommitResult(long? Version = null, ActorState? Conflict = null, ActorReply? Instead = null);

using System.Collections.Concurrent;
using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Audit;

/// <summary>Where gateways put audit records. They wait in bounded buffers instead of a mailbox, so a flood of
/// requests causes one message per write. Thread-safe.</summary>
sealed class AuditTrail(ActorSystem system, AuditSettings settings)
{
    readonly Dictionary<string, AuditBuffer> _buffers
        = AuditKinds.All.ToDictionary(static kind => kind, static kind => new AuditBuffer(kind));

    /// <summary>/user/audit.</summary>
    public IActorRef Actor { get; set; } = ActorRefs.Nobody;

    /// <summary>Why a log cannot be written, by kind.</summary>
    public ConcurrentDictionary<string, string> Problems { get; } = [];

    public bool Keeps(string kind) => kind != AuditKinds.Data || settings.RecordsData;

    /// <summary>Adds a record, which is stored within <see cref="AuditLogActor.WriteAfter"/>.</summary>
    public void Add(AuditRecord record)
    {
        if (!Keeps(record.Kind))
            return;
        var buffer = _buffers[record.Kind];
        lock (buffer)
        {
            if (buffer.IsEmpty)
                Actor.Tell(new AuditBuffered(record.Kind), ActorRefs.NoSender);
            var now = Instant.FromUnixMilliseconds(Clock.Now(system).UnixMilliseconds);
            buffer.Add(record with { Time = now }, Clock.Steady(system));
        }
    }

    /// <returns>Whether the records that were added are durable. If not, the log keeps trying.</returns>
    public async Task<bool> FlushAsync(string kind)
    {
        try
        {
            return await Actor.Ask<object>(new FlushAudit(kind), Deadlines.Replica) is AuditResponse;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    /// <summary>Makes an orderly stop of the node wait for the buffers.</summary>
    public void FlushOnShutdown() => CoordinatedShutdown.Get(system).AddTask(
        CoordinatedShutdown.PhaseBeforeServiceUnbind, "flush-audit", async () =>
        {
            await Task.WhenAll(AuditKinds.All.Select(FlushAsync));
            return Akka.Done.Instance;
        });

    public AuditRecord[] Take(string kind)
    {
        lock (_buffers[kind])
            return _buffers[kind].Take();
    }
}

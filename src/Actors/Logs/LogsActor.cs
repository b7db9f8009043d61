using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Logs;

/// <summary>/user/logs: serves the other members' requests for logs, and keeps their copies current.</summary>
sealed class LogsActor : ReceiveActor
{
    readonly LogArchive _archive;
    readonly Dictionary<Bytes32, LogCopier> _copiers = [];

    /// <summary>The members to which batches are being sent, and whether more were stored meanwhile.</summary>
    readonly Dictionary<Bytes32, bool> _running = [];

    LogsActor(ServicesSettings node, LogArchive archive, IActorRef os)
    {
        _archive = archive;
        archive.Writer = Context.ActorOf(LogStoreActor.Props(node.Ports, archive, os), "store");
        if (node.Ports.LogCollector is not null)
            archive.Exporter = Context.ActorOf(LogExportActor.Props(node.Ports, archive), "export");
        node.Net.Tell(PeerProtocols.Logs.ServedBy(Self));
        Receive<RequestReceived>(received => Background.Pipe(
            () => archive.ServeAsync(received), Sender, failure: static fault => new RefuseRequest(fault.Message)));
        Receive<LogStoreActor.Flushed>(_ => Background.Pipe(archive.Members.FetchAsync, Self,
            success: static all => new Planned([.. all.Where(static one => one is { IsActive: true, Peer: not null })]),
            failure: static _ => new Planned([])));
        Receive<Planned>(plan => Array.ForEach(plan.Members, CopyTo));
        Receive<Ended>(ended =>
        {
            if (_running.Remove(ended.Member.Key, out var hasMore) && hasMore)
                CopyTo(ended.Member);
        });
    }

    /// <returns>Null for a node that keeps logs only in memory.</returns>
    public static LogArchive? Start(ActorSystem system, ServicesSettings node, IActorRef os)
    {
        if (node.Ports.Logs is null)
            return null;
        var archive = new LogArchive(system, node);
        system.ActorOf(NodeProps.Of(() => new LogsActor(node, archive, os)), "logs");
        return archive;
    }

    void CopyTo(AppMember member)
    {
        if (!_running.TryAdd(member.Key, false))
        {
            _running[member.Key] = true;
            return;
        }
        var copier = _copiers.GetValueOrDefault(member.Key) ?? (_copiers[member.Key] = new(_archive));
        Background.Pipe(() => copier.RunAsync(member), Self, () => new Ended(member), _ => new Ended(member));
    }

    sealed record Planned(AppMember[] Members) : IDeadLetterSuppression;

    sealed record Ended(AppMember Member) : IDeadLetterSuppression;
}

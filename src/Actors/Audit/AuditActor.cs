using Akka.Actor;
using QuilActors.Actors.Net;
using QuilActors.Actors.Rollback;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Rollback;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Audit;

/// <summary>Searches the logs of all members. Answer: <see cref="AuditPageView"/>.</summary>
sealed record SearchAudit(IReadOnlyList<string> Kinds, AuditFilter Filter, int Limit);

/// <summary>Verifies the logs of all members. Answer: an array of <see cref="AuditCheckView"/>.</summary>
/// <param name="Since">Findings about older records are left out.</param>
sealed record VerifyAudit(Instant? Since = null);

/// <summary>/user/audit: supervises this node's audit logs, and queries those of all members.</summary>
sealed class AuditActor : ReceiveActor
{
    ulong? _checkedEpisode;

    AuditActor(ServicesSettings node, AuditTrail trail)
    {
        var logs = AuditKinds.All.ToDictionary(
            static kind => kind, kind => Context.ActorOf(AuditLogActor.Props(node, trail, kind), kind));
        var peers = new AuditPeers(node, logs);
        peers.Copier = Context.ActorOf(AuditCopier.Props(node, trail, peers), AuditCopier.Name);
        var queries = new AuditQueries(peers, new AuditAnchors(Context.System, node), node.Ports.Keys);
        node.Net.Tell(PeerProtocols.Audit.ServedBy(Self));
        Self.Tell(RollbackStatus.Of(Context.System).Subscribe(Self));
        Receive<StateVerdict>(OnVerdict);
        Receive<AuditBuffered>(message => logs[message.Kind].Forward(message));
        Receive<AuditCopier.Appended>(peers.Copier.Forward);
        Receive<FlushAudit>(message => logs[message.Kind].Forward(message));
        Receive<RequestReceived>(received => Background.Pipe(
            () => peers.ServeAsync(received), Sender, failure: static fault => new RefuseRequest(fault.Message)));
        Receive<SearchAudit>(search => Background.Pipe(() => queries.SearchAsync(search), Sender));
        Receive<VerifyAudit>(verify => Background.Pipe(() => queries.VerifyAsync(verify.Since), Sender));
    }

    /// <returns>Null for a node without an audit log.</returns>
    public static AuditTrail? Start(ActorSystem system, ServicesSettings node)
    {
        if (node.Ports.Audit is not { } settings)
            return null;
        var trail = new AuditTrail(system, settings);
        trail.Actor = system.ActorOf(NodeProps.Of(() => new AuditActor(node, trail)), "audit");
        return trail;
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>Anchors what a crash left over. A disk loss is anchored at once too, so that it cannot excuse later
    /// tampering.</summary>
    void OnVerdict(StateVerdict verdict)
    {
        if (!verdict.IsTrusted(StateParts.Shards) || verdict.Episode == _checkedEpisode)
            return;
        _checkedEpisode = verdict.Episode;
        foreach (var kind in AuditKinds.All)
            Context.Child(kind).Tell(new AuditLogActor.AnchorDue());
    }
}

using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Audit;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Audit;

/// <summary>/user/audit/copies: copies the other members' logs of changes, which thus outlast a lost or stolen member.
/// An author announces new rows, and the others fetch them. A periodic round makes up for lost announcements.</summary>
sealed class AuditCopier : ReceiveActor, IWithTimers
{
    public const string Name = "copies";

    const string Kind = AuditKinds.Change;

    static readonly TimeSpan Interval = TimeSpan.FromMinutes(1), FirstAfter = TimeSpan.FromSeconds(10);

    readonly ActorSystem _system = Context.System;
    readonly NodePorts _ports;
    readonly AuditTrail _trail;
    readonly AuditPeers _peers;
    readonly Dictionary<Bytes32, AuditCopy> _copies = [];

    /// <summary>The steps that run, and whether each was asked for again meanwhile.</summary>
    readonly Dictionary<Step, bool> _running = [];

    AuditCopier(ServicesSettings node, AuditTrail trail, AuditPeers peers)
    {
        (_ports, _trail, _peers) = (node.Ports, trail, peers);
        Receive<AuditRequest.SearchCopy>(search => Background.Pipe(
            () => StoreOf(search.Author).SearchAsync(search.Query), Sender,
            failure: static fault => new AuditFailed(fault.Message)));
        Receive<AuditRequest.Grown>(grown =>
        {
            Sender.Tell(AuditResponse.Done);
            Plan(isFetch: true, only: grown.Author);
        });
        Receive<Appended>(_ => Plan(isFetch: false));
        Receive<Round>(_ => Plan(isFetch: true));
        Receive<Planned>(plan => Array.ForEach(plan.Members, member => Start(new(member.Key, plan.IsFetch), member)));
        Receive<Ended>(OnEnded);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    Bytes32 Own => _ports.Identity.PublicKey;

    public static Props Props(ServicesSettings node, AuditTrail trail, AuditPeers peers)
        => NodeProps.Of(() => new AuditCopier(node, trail, peers));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Round), new Round(), FirstAfter, Interval);

    AuditStore StoreOf(Bytes32 author) => new(_system.Events().Journal!, AuditCopy.NameOf(new(author, Kind)),
        new AuditCipher(_ports.Keys, new(author, Kind)) { IsCopy = true });

    void Plan(bool isFetch, Bytes32? only = null)
    {
        Background.Pipe(_peers.MembersAsync, Self, failure: _ => new Planned([], isFetch),
            success: members => new Planned([.. members.Where(IsWanted)], isFetch));

        bool IsWanted(AppMember one) => one.IsConnected && one.Key != Own && (only is null || one.Key == only);
    }

    void Start(Step step, AppMember member)
    {
        if (!_running.TryAdd(step, false))
        {
            _running[step] = true;
            return;
        }
        if (!_copies.TryGetValue(member.Key, out var copy))
            _copies[member.Key] = copy = new(StoreOf(member.Key), _ports.Audit!.BytesMax, () => Clock.Now(_system));
        Background.Pipe(async () =>
        {
            await (step.IsFetch ? copy.CatchUpAsync(ReadAsync)
                : _peers.TryAskAsync(member, new AuditRequest.Grown(Kind, Own)));
            return new Ended(step, member, null);
        }, Self, failure: fault => new Ended(step, member, fault.Message));

        async Task<IReadOnlyList<AuditRow>?> ReadAsync(long from)
            => (await _peers.TryAskAsync(member, new AuditRequest.Read(Kind, from, long.MaxValue)))?.Rows;
    }

    void OnEnded(Ended ended)
    {
        var name = AuditCopy.NameOf(new(ended.Member.Key, Kind));
        if (ended is { Step.IsFetch: true, Error: { } error })
        {
            _copies.Remove(ended.Member.Key);
            _trail.Problems[name] = $"the audit log of {ended.Member.Name} cannot be copied: {error}";
        }
        else if (ended.Step.IsFetch)
            _trail.Problems.TryRemove(name, out _);
        if (_running.Remove(ended.Step, out var isAskedAgain) && isAskedAgain)
            Start(ended.Step, ended.Member);
    }

    /// <summary>This node's log of changes has a new row.</summary>
    public sealed record Appended;

    sealed record Round;

    sealed record Planned(AppMember[] Members, bool IsFetch);

    /// <summary>Fetches a member's rows, or announces this node's to it.</summary>
    sealed record Step(Bytes32 Member, bool IsFetch);

    sealed record Ended(Step Step, AppMember Member, string? Error);
}

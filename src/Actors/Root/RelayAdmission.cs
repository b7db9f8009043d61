using Akka.Actor;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors;

/// <summary>/user/relay, only at a member that relays: tells the relay server who the members and holders are.
/// </summary>
sealed class RelayAdmission : ReceiveActor, IWithTimers, IInspectable
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    readonly Action<IEnumerable<PeerId>> _serve;
    readonly Func<(int Reservations, int Circuits)> _usage;
    IReadOnlyList<Bytes32> _members = [], _holders = [];

    RelayAdmission(NodeActors node, Action<IEnumerable<PeerId>> serve, Func<(int, int)> usage)
    {
        (_serve, _usage) = (serve, usage);
        Receive<RefreshDue>(due =>
        {
            node.Consensus.Tell(GetMembers.Instance);
            Context.ActorSelection(node.Storage.Path / "catalog").Tell(new CatalogQuery(
                static (catalog, _) => new HoldersRead(
                    [.. catalog.Holders.Where(static one => !one.IsRented).Select(static one => one.Key)])), Self);
        });
        Receive<MembershipStatus>(standing => Update(standing.CurrentKeys, _holders));
        Receive<HoldersRead>(read => Update(_members, read.Keys));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="usage">Counts the reservations and the circuits.</param>
    public static Props Props(NodeActors node, Action<IEnumerable<PeerId>> serve, Func<(int, int)> usage)
        => NodeProps.Of(() => new RelayAdmission(node, serve, usage));

    public IReadOnlyDictionary<string, object?> Inspect() => new Dictionary<string, object?>
    {
        ["members"] = _members.Count,
        ["holders"] = _holders.Count,
        ["reservations"] = _usage().Reservations,
        ["circuits"] = _usage().Circuits,
    };

    protected override void PreStart()
        => Timers.StartPeriodicTimer(nameof(RefreshDue), new RefreshDue(), TimeSpan.Zero, Interval);

    void Update(IReadOnlyList<Bytes32> members, IReadOnlyList<Bytes32> holders)
    {
        (_members, _holders) = (members, holders);
        _serve(members.Concat(holders).Select(static key => PeerId.FromEd25519(key.ToArray())));
    }

    sealed record RefreshDue;

    sealed record HoldersRead(IReadOnlyList<Bytes32> Keys);
}

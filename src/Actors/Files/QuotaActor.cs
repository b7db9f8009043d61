using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Files.Quotas;

namespace QuilActors.Actors.Files;

/// <summary>A request that the files manager passes to the <see cref="QuotaActor"/> after a quorum read.</summary>
interface IQuotaRequest;

/// <param name="Quota">Null removes it.</param>
sealed record SetQuota(string Subject, StorageQuota? Quota) : IFilesRequest<QuotaSet>, IQuotaRequest;

sealed record QuotaSet(long UsedBytes);

sealed record ListQuotas : IFilesRequest<QuotaList>, IQuotaRequest;

sealed record QuotaList(IReadOnlyList<(StorageQuota Quota, long UsedBytes)> Items);

/// <summary>Answered from this node's count, without a quorum read.</summary>
sealed record GetQuotaUse(string Subject) : IFilesRequest<QuotaUse>;

/// <param name="QuotaBytes">Null if there is no quota.</param>
sealed record QuotaUse(long UsedBytes, long? QuotaBytes, long Files);

/// <summary>Grows the reservation of an upload, which lasts until that actor releases it or stops.</summary>
sealed record ReserveQuota(IActorRef Upload, QuotaReservation Wanted) : IFilesRequest<QuotaReserved>;

sealed record QuotaReserved;

sealed record ReleaseQuota(IActorRef Upload);

/// <summary>/user/os/files/quotas: counts what buckets and users store, and admits this node's uploads against their
/// quotas. It starts with the first use of a quota.</summary>
sealed class QuotaActor : ReceiveActor
{
    public const string Name = "quotas";

    readonly ProjectionFollower<QuotaLedger> _atoms;
    readonly ShardClient _shards;
    readonly Dictionary<IActorRef, QuotaReservation> _reserved = [];
    readonly List<(object Request, IActorRef Sender)> _early = [];

    QuotaActor(FilesSettings settings)
    {
        _atoms = new(settings.Placement, settings.Indexes,
            new(Name, static (_, index) => new QuotaLedger(index), static (ledger, fact) => ledger.Apply(fact))
            {
                IsResident = QuotaLedger.IsResident,
            });
        _shards = new ShardClient(settings.Shards, settings.Placement);
        settings.Shards.Tell(_atoms.Subscription(Self));
        Receive<AtomsChanged>(OnAtoms);
        Receive<ReleaseQuota>(release => Release(release.Upload));
        Receive<Terminated>(stopped => Release(stopped.ActorRef));
        Receive<object>(_ => !_atoms.Known.AreHeard, Postpone);
        Receive<ReserveQuota>(Reserve);
        Receive<SetQuota>(Set);
        Receive<GetQuotaUse>(asked => Sender.Tell(new QuotaUse(_atoms.Now.UsedBy(asked.Subject),
            _atoms.Now.QuotaOf(asked.Subject)?.Bytes, _atoms.Now.FilesOf(asked.Subject))));
        Receive<ListQuotas>(_ => Sender.Tell(
            new QuotaList([.. _atoms.Now.Quotas.Select(quota => (quota, _atoms.Now.UsedBy(quota.Subject)))])));
    }

    public static Props Props(FilesSettings settings) => NodeProps.Of(() => new QuotaActor(settings));

    protected override void PostStop() => _atoms.Close();

    void OnAtoms(AtomsChanged changed)
    {
        _atoms.Take(changed);
        if (!_atoms.Known.AreHeard)
            return;
        foreach (var (request, sender) in _early)
            Self.Tell(request, sender);
        _early.Clear();
    }

    void Postpone(object request)
    {
        if (_early.Count < FilesManager.WaitingMax) _early.Add((request, Sender));
        else Sender.Tell(new FilesFailed(FilesError.Busy, "the node is counting the stored bytes; try again"));
    }

    void Reserve(ReserveQuota request)
    {
        var (upload, wanted) = request;
        // The requests for an upload's blocks can overtake each other.
        if (_reserved.Remove(upload, out var held) && held.Bytes > wanted.Bytes)
            wanted = held;
        // A refused upload gives its space up at once, so that a concurrent one can finish.
        if (_atoms.Now.Refusal(wanted, _reserved.Values) is { } refusal)
        {
            Sender.Tell(new FilesFailed(FilesError.OverQuota, refusal));
            return;
        }
        _reserved.Add(Context.Watch(upload), wanted);
        Sender.Tell(new QuotaReserved());
    }

    void Release(IActorRef upload) => _reserved.Remove(upload);

    void Set(SetQuota request)
    {
        var (ops, used) = (StorageQuota.Setting(request.Subject, request.Quota), _atoms.Now.UsedBy(request.Subject));
        Context.Reply<QuotaSet>(
            Sender, async () => await _shards.WriteAsync(ops) is { } failed ? failed : new QuotaSet(used));
    }
}

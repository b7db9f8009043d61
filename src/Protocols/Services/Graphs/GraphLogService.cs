using System.Text.Json.Nodes;
using QuilActors.Protocols.Raft;
using QuilActors.Protocols.Services.Leases;

namespace QuilActors.Protocols.Services.Graphs;

/// <summary>Orders graph transactions by optimistic concurrency control: one commits only if no other has committed
/// since its snapshot. After a conflict, writers queue for a lease. As with fenced writes of objects, whoever takes
/// over an unapplied transaction gets a higher timestamp range, so late writes of the previous holder lose. Every
/// action responds with the <see cref="GraphHead"/>, and none needs the agreed time.</summary>
sealed class GraphLogService(TableTransaction tx, Input input)
{
    public const string Service = "graph-log", Conflict = "ConflictException";

    /// <summary>Changes nothing. The response omits an expired lease.</summary>
    public const string Read = "Read";

    /// <summary>Waits for the lease.</summary>
    public const string Acquire = "Acquire";

    /// <summary>Stores a part of a write set other than the last.</summary>
    public const string Stage = "Stage";

    /// <summary>Stores the last part, which commits the transaction.</summary>
    public const string Commit = "Commit";

    /// <summary>Extends the lease and the timestamp range.</summary>
    public const string Renew = "Renew";

    /// <summary>Starts a timestamp range above all earlier ones.</summary>
    public const string Fence = "Fence";

    /// <summary>Records that the last transaction is applied.</summary>
    public const string Finish = "Finish";

    public const string Release = "Release";

    /// <summary>Applied transactions are retained for readers that began before them.</summary>
    public const int RetainedMax = 128;

    const int RetainedBytesMax = 1 << 20;

    /// <summary>Ten seconds of a hybrid clock.</summary>
    const ulong Range = 10_000UL << 16;

    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(20);

    readonly GraphLogRequest _request = GraphLogJson.Default.Decode<GraphLogRequest>(input);
    readonly GraphHead _head = GraphLog.Head(tx.Rows);

    bool IsOwn => _head.Lease?.Owner == _request.Owner;

    bool IsLeased => _head.Lease?.MillisecondsLeft(tx) > 0;

    GraphHead Extended => _head with { Limit = Math.Max(_head.Limit, _request.Hlc + Range) };

    GraphHead Fenced => _head with { After = _head.Limit, Limit = Math.Max(_head.Limit, _request.Hlc) + Range };

    string NextEntry => GraphLog.EntryOf(_head.Version + 1);

    public static Call CallOf(string action, GraphLogRequest request)
        => new(Service, action, Call.Root, "", GraphLogJson.Default.Encode(request))
        {
            IsIdempotent = action is not (Stage or Commit),
        };

    public JsonObject Run(string action) => GraphLogJson.Default.ToOutput(action switch
    {
        _ when tx.User != Call.Root => throw Refusal.UnknownAction(action),
        Read => IsLeased ? _head : _head with { Lease = null },
        Acquire => TakeLease(),
        Stage => Append(_head),
        Commit => Append(Extended with { Version = _head.Version + 1, After = 0 }),
        Renew or Fence or Finish or Release when !IsOwn => throw Overtaken(),
        Renew => Save(Extended),
        Fence => Save(Fenced),
        Finish => MarkApplied(),
        Release => Abandon(),
        _ => throw Refusal.UnknownAction(action),
    });

    static Refusal Overtaken() => new(Conflict, "another update is in progress or has committed first");

    GraphHead TakeLease()
    {
        if (IsOwn || !IsLeased)
            return Save(_head.IsPending ? Fenced : _head);
        tx.Waits = (GraphLog.HeadKey, WaitMax);
        throw Overtaken();
    }

    GraphHead Append(GraphHead next)
    {
        if (_head.IsPending || _head.Version != _request.Version || (IsLeased && !IsOwn))
            throw Overtaken();
        if (_request.PartNumber == 0)
            Remove(tx.Rows.Under(NextEntry));
        else if (!IsOwn || tx.Rows.CountUnder(NextEntry) != _request.PartNumber)
            throw Overtaken();
        tx.PutBytes(NextEntry + TableTransaction.Sorted(_request.PartNumber),
            _request.Part ?? throw Input.Wrong(nameof(GraphLogRequest.Part), "given"));
        return Save(next);
    }

    GraphHead MarkApplied()
    {
        var bytes = tx.Rows.Under(GraphLog.Entries).Sum(static row => (long)row.Bytes);
        while (tx.Rows.Under(GraphLog.Entries).FirstOrDefault() is { } oldest
            && (bytes > RetainedBytesMax || GraphLog.VersionOf(oldest) <= _head.Version - RetainedMax))
        {
            var parts = tx.Rows.Under(GraphLog.EntryOf(GraphLog.VersionOf(oldest))).ToList();
            bytes -= parts.Sum(static row => row.Bytes);
            Remove(parts);
        }
        return Save(_head with { Applied = _head.Version });
    }

    GraphHead Abandon()
    {
        Remove(tx.Rows.Under(NextEntry));
        return Save(_head);
    }

    void Remove(IEnumerable<Row> rows)
    {
        foreach (var row in rows)
            tx.Remove(row.Key);
    }

    GraphHead Save(GraphHead head)
    {
        var (term, elapsed) = tx.LeaderClock;
        var lease = _request.Seconds > 0 ? new LeaseGrant(_request.Owner, 0, _request.Seconds, term, elapsed, 0) : null;
        if (lease is null)
            tx.Wake(GraphLog.HeadKey);
        head = head with { Lease = lease };
        tx.PutBytes(GraphLog.HeadKey, GraphLogJson.Default.Encode(head));
        return head;
    }
}

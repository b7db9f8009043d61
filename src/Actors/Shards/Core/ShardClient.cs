using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>The client for /user/shards. It routes ops to their shards and follows redirects after resharding. Every
/// request has a deadline, and failures are returned as values. Thread-safe.</summary>
sealed class ShardClient(IActorRef shards, ShardPlacement first)
{
    static readonly OsSchema Rules = new();
    static readonly FilesFailed Redirected = new(FilesError.Busy, "the shards were split or merged; try again");

    volatile ShardPlacement _placement = first;

    /// <summary>The last known placement.</summary>
    public ShardPlacement Placement => _placement;

    /// <summary>Whether it sends its writes as <see cref="WriteDespiteFence"/>.</summary>
    public bool IgnoresFence { get; init; }

    public uint ShardOf(Bytes32 address) => Placement.ShardOf(address);

    public async Task<FilesResult<T>> AskAsync<T>(IShardRequest<T> request, TimeSpan? timeout = null)
        where T : notnull
    {
        try
        {
            switch (await shards.Ask<object>(request, timeout ?? Deadlines.Shards))
            {
                case ShardFailed failed:
                    return FailureOf(failed);
                case ShardRedirect redirect:
                    _placement = redirect.Placement;
                    return Redirected;
                case var reply:
                    return FilesResult<T>.Of(request, reply);
            }
        }
        catch (AskTimeoutException)
        {
            return new FilesFailed(FilesError.NoQuorum, "the shards did not answer in time");
        }
    }

    /// <summary>This node's atoms of all shards, without a quorum read.</summary>
    /// <returns>Null if the placement has changed, so that the caller must start again.</returns>
    public async Task<FilesResult<AtomMap[]>?> TryReadAtomsAsync(ShardPlacement placement)
    {
        var maps = await Task.WhenAll(placement.Numbers.Select(shard => AskAsync(new GetAtomMap(shard))));
        if (Array.Exists(maps, static map => map.Failure == Redirected))
            return null;
        if (maps.Select(static map => map.Failure).OfType<FilesFailed>().FirstOrDefault() is { } failure)
            return failure;
        return Array.ConvertAll(maps, static map => map.Value!);
    }

    /// <summary>Writes one batch per shard, all in parallel. The blobs that the ops name must be stored.</summary>
    /// <returns>The failure, unless a majority has journalled all ops.</returns>
    public async Task<FilesFailed?> WriteAsync(IEnumerable<OpBody> ops)
        => (await WriteBetweenAsync(ops, 0, ulong.MaxValue)).ToFailure();

    /// <summary>The same, with timestamps in a range; see <see cref="WriteOps"/>.</summary>
    public async Task<WriteStatus> WriteBetweenAsync(IEnumerable<OpBody> ops, ulong after, ulong limit)
    {
        var placement = Placement;
        var outcomes = await Task.WhenAll(ops.GroupBy(op => placement.ShardOf(op.Key.Id.Data))
            .OrderBy(static shard => shard.Key)
            .Select(async shard => await SendAsync(shard.Key, [.. shard], after, limit, null) is var outcome
                && IsRedirect(outcome) ? await WriteBetweenAsync(shard, after, limit) : outcome));
        return outcomes.FirstOrDefault(static outcome => outcome is not WriteStatus.Done, new WriteStatus.Done());
    }

    /// <summary>Writes ops that were planned as one batch. If their shard has been split, each part is written only
    /// after a majority holds the previous one. See <see cref="WriteOps"/> for the limits.</summary>
    public async Task<WriteStatus> WriteInOrderAsync(
        IReadOnlyList<OpBody> ops, ulong after = 0, ulong limit = ulong.MaxValue, TimeSpan? expires = null)
    {
        for (var done = 0; done < ops.Count;)
        {
            var placement = Placement;
            var shard = placement.ShardOf(ops[done].Key.Id.Data);
            OpBody[] run = [.. ops.Skip(done).TakeWhile(op => placement.ShardOf(op.Key.Id.Data) == shard)];
            var outcome = await SendAsync(shard, run, after, limit, expires);
            if (outcome is WriteStatus.Done)
                done += run.Length;
            else if (!IsRedirect(outcome))
                return outcome;
        }
        return new WriteStatus.Done();
    }

    static bool IsRedirect(WriteStatus outcome) => (outcome as WriteStatus.Failed)?.Reason == Redirected;

    public static FilesFailed FailureOf(ShardFailed failed) => failed == ShardFailed.AwaitsRoom ? FilesFailed.AwaitsRoom
        : new(ErrorOf(failed.Fault), failed.Reason) { Code = failed.IsInDoubt ? BlockFailures.InDoubt : "" };

    static FilesError ErrorOf(ShardFault fault) => fault switch
    {
        ShardFault.NoQuorum => FilesError.NoQuorum,
        ShardFault.Busy => FilesError.Busy,
        ShardFault.DiskFull => FilesError.DiskFull,
        ShardFault.Integrity => FilesError.Integrity,
        ShardFault.TooLarge => FilesError.TooLarge,
        ShardFault.ReadOnly => FilesError.ReadOnly,
        _ => throw new System.Diagnostics.UnreachableException(),
    };

    async Task<WriteStatus> SendAsync(uint shard, OpBody[] ops, ulong after, ulong limit, TimeSpan? expires)
    {
        BlobRef[] blobs = [.. ops.OfType<AddAtom>().Select(static add => Rules.BlobOf(add.Content)).OfType<BlobRef>()];
        var write = new WriteOps(shard, ops, blobs, after, limit, expires);
        var reply = await AskAsync<IWriteReply>(IgnoresFence ? new WriteDespiteFence(write) : write);
        return !reply.IsOk ? new WriteStatus.Failed(reply.Failure) : reply.Value switch
        {
            Written => new WriteStatus.Done(),
            WriteExpired => new WriteStatus.Expired(),
            RangePassed passed => new WriteStatus.OutOfRange(passed.Hlc),
            _ => throw new System.Diagnostics.UnreachableException(),
        };
    }
}

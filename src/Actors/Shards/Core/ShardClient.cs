using Akka.Actor;
using QuilActors.Actors.Os;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>A client for /user/shards. Every request has a deadline, and failures are returned as values.</summary>
sealed class ShardClient(IActorRef shards, ShardPlacement placement)
{
    readonly ShardRoutes _routes = new(placement);

    /// <summary>Whether it sends its writes as <see cref="WriteDespiteFence"/>.</summary>
    public bool IgnoresFence { get; init; }

    public async Task<object> AskAsync(object question)
    {
        if (IgnoresFence && question is WriteOps write)
            question = new WriteDespiteFence(write);
        try
        {
            return await shards.Ask<object>(question, Deadlines.Shards);
        }
        catch (AskTimeoutException)
        {
            return new ShardFailed(ShardFault.NoQuorum, "the shards did not answer in time");
        }
    }

    public ShardPlacement Placement => _routes.Placement;

    public uint ShardOf(Bytes32 address) => Placement.ShardOf(address);

    /// <summary>Writes ops to their shards, those of one shard in one batch, and waits for all. The blobs that they
    /// name must be stored. Null when all are journalled by a majority.</summary>
    public async Task<FilesFailed?> WriteAsync(IEnumerable<OpBody> ops)
        => await _routes.WriteAsync(ops, AskAsync) is { } failure ? FailureOf(failure) : null;

    /// <inheritdoc cref="ShardRoutes.WriteInOrderAsync"/>
    public async Task<FilesFailed?> WriteInOrderAsync(IReadOnlyList<OpBody> ops)
        => await _routes.WriteInOrderAsync(ops, AskAsync) is { } failure ? FailureOf(failure) : null;

    /// <summary>Writes in order, with timestamps in a range; see <see cref="WriteOps"/>.</summary>
    /// <returns>Null on success, otherwise the shard's answer.</returns>
    public Task<object?> WriteBetweenAsync(IReadOnlyList<OpBody> ops, ulong after, ulong limit = ulong.MaxValue)
        => _routes.WriteInOrderAsync(ops, AskAsync, after, limit);

    /// <summary>Writes in order; after this monotonic time, only if it overwrites nothing.</summary>
    /// <returns>Null on success, otherwise the shard's answer.</returns>
    public Task<object?> WriteBeforeAsync(IReadOnlyList<OpBody> ops, TimeSpan? expires)
        => _routes.WriteInOrderAsync(ops, AskAsync, expires: expires);

    public static FilesFailed FailureOf(object answer)
        => answer is ShardFailed failed
            ? new FilesFailed(failed.Fault switch
            {
                ShardFault.NoQuorum => FilesError.NoQuorum,
                ShardFault.Busy => FilesError.Busy,
                ShardFault.DiskFull => FilesError.DiskFull,
                ShardFault.Integrity => FilesError.Integrity,
                ShardFault.TooLarge => FilesError.TooLarge,
                ShardFault.ReadOnly => FilesError.ReadOnly,
                _ => throw new System.Diagnostics.UnreachableException(),
            }, failed.Reason)
            : new FilesFailed(FilesError.Busy, "the shards are restarting");
}

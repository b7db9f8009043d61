using Akka.Actor;
using QuilActors.Protocols.Hypergraph.Replication;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Shards;

/// <summary>To the blob manager: a transfer to a replica has succeeded or finally failed.</summary>
sealed record TransferEnded(Bytes32 Member, Bytes32 Hash, bool IsStored);

/// <summary>Signals that the writer no longer waits for a blob's transfers.</summary>
sealed class BlobDemand
{
    volatile bool _isMet, _lacksRoom;

    public bool IsMet => _isMet;

    /// <summary>A replica has refused the blob for lack of space.</summary>
    public bool LacksRoom => _lacksRoom;

    public void OnFull() => _lacksRoom = true;

    public void Meet() => _isMet = true;
}

/// <summary>Sends new blobs to the other replicas, retrying a busy or disconnected one until the deadline. Only the
/// blob manager's message handlers use it.</summary>
sealed class BlobTransfers(HgClient client, ActorSystem system, IActorRef keeper)
{
    static readonly ExponentialBackoff Pauses = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(2));

    /// <summary>Ended transfers that are remembered; the oldest is forgotten.</summary>
    public const int EndedMax = 1024;

    readonly Dictionary<(Bytes32 Member, Bytes32 Hash), List<TaskCompletionSource<bool>>> _open = [];
    readonly HashSet<(Bytes32 Member, Bytes32 Hash)> _ended = [];
    readonly Queue<(Bytes32 Member, Bytes32 Hash)> _endedInOrder = new();

    /// <summary>Starts a transfer. The result is true once the blob is stored, false on a permanent refusal or
    /// timeout.</summary>
    /// <param name="member">The replica.</param>
    /// <param name="blob">The request to send.</param>
    /// <param name="within">The deadline.</param>
    /// <param name="demand">Stops the retries once it is met.</param>
    /// <param name="lent">The blob's pooled buffer, retained until the transfer ends.</param>
    public Task<bool> Begin(
        Bytes32 member, PutBlob blob, TimeSpan within, BlobDemand demand, LentBytes? lent)
    {
        var key = (member, blob.Hash);
        if (!_open.TryGetValue(key, out var waiting))
        {
            _open.Add(key, waiting = []);
            lent?.Share();
            Background.Pipe(() => StoreAsync(member, blob, system.Scheduler.MonotonicClock + within, demand, lent),
                keeper,
                success: stored =>
                {
                    lent?.GiveBack();
                    return new TransferEnded(member, blob.Hash, stored);
                });
        }
        return Wait(waiting);
    }

    public void OnEnded(TransferEnded message)
    {
        var key = (message.Member, message.Hash);
        _open.Remove(key, out var waiting);
        foreach (var waiter in waiting ?? [])
            system.Later(() => waiter.SetResult(message.IsStored));
        if (!message.IsStored || !_ended.Add(key))
            return;
        _endedInOrder.Enqueue(key);
        if (_endedInOrder.Count > EndedMax)
            _ended.Remove(_endedInOrder.Dequeue());
    }

    /// <summary>Called when a replica reports a blob as missing. True if the report crossed a successful transfer;
    /// false for a second report, which means that the replica has lost the blob.</summary>
    public Task<bool> HasArrived(Bytes32 member, Bytes32 hash)
        => _open.TryGetValue((member, hash), out var waiting)
            ? Wait(waiting)
            : Task.FromResult(_ended.Remove((member, hash)));

    /// <summary>Each waiter gets its own task. With a shared one .NET would resume all but the first on the thread
    /// pool, outside virtual time.</summary>
    static Task<bool> Wait(List<TaskCompletionSource<bool>> waiting)
    {
        waiting.Add(new TaskCompletionSource<bool>());
        return waiting[^1].Task.WaitAsync(Background.Stopping);
    }

    async Task<bool> StoreAsync(
        Bytes32 member, PutBlob blob, TimeSpan deadline, BlobDemand demand, LentBytes? lent)
    {
        for (var pause = Pauses.First; ; pause = Pauses.After(pause))
        {
            switch (await client.AskAsync(member, blob, deadline - system.Scheduler.MonotonicClock, lent))
            {
                case BlobStored:
                    return true;
                case HgRefused { Code: HgRefusal.DiskFull }:
                    demand.OnFull();
                    return false;
                case HgRefused { Code: not HgRefusal.Unavailable }:
                    return false;
            }
            if (demand.IsMet || system.Scheduler.MonotonicClock + pause >= deadline)
                return false;
            await system.Delay(pause);
            if (demand.IsMet)
                return false;
        }
    }
}

using System.Diagnostics;

namespace QuilActors.Sandbox.Volumes;

/// <summary>Holds the kernel's requests that need absent extents or disk space, and waits for those outside the lock,
/// so that other files and the rounds go on. Call it under the lock.</summary>
/// <param name="answer">Handles a request, under the lock.</param>
sealed class ParkedRequests(LocalCopy copy, ObjectFetcher fetcher, Lock gate, Action<byte[]> answer)
{
    const int WorkersMax = 4, ReadAheadBytes = 8 << 20;

    /// <summary>How long writes wait for the node to evict extents, before the disk counts as full.</summary>
    static readonly TimeSpan SpaceWaitMax = TimeSpan.FromSeconds(10), SpacePoll = TimeSpan.FromMilliseconds(20);

    readonly Queue<byte[]> _waiting = [];
    (long Inode, long Offset) _lastRead;
    long? _fullSince;
    int _workers;

    /// <returns>False if the request can be handled at once.</returns>
    public bool TryPark(ReadOnlySpan<byte> message)
    {
        if (!copy.Shares || (NeededBy(new(message)) is [] && !AwaitsSpace(new(message))))
            return false;
        _waiting.Enqueue(message.ToArray());
        if (_workers < WorkersMax)
        {
            _workers++;
            new Thread(Work) { Name = "parked", IsBackground = true }.Start();
        }
        return true;
    }

    Extent[] NeededBy(FuseRequest request)
        => copy.Store.Find(request.Inode) is { AbsentBlocks: > 0 } inode ? FuseProtocol.NeededBy(request, inode) : [];

    bool AwaitsSpace(FuseRequest request)
    {
        // A write may fetch an extent at each end.
        const int writeBlocksMax = 3 * Extent.BytesMax / VolumeState.BlockBytes;
        if (request.Operation is not (FuseOperation.Write or FuseOperation.Allocate))
            return false;
        _fullSince = copy.Files.FreeOnDisk >= writeBlocksMax ? null : _fullSince ?? Stopwatch.GetTimestamp();
        return _fullSince is { } since && Stopwatch.GetElapsedTime(since) < SpaceWaitMax;
    }

    /// <summary>As in <see cref="FuseSession.Serve"/>, an exception leaves the lock taken.</summary>
    void Work()
    {
        gate.Enter();
        while (_waiting.TryDequeue(out var message))
        {
            var fetched = new Dictionary<string, ObjectFetcher.Request>();
            while (TryFetchMore(new(message), fetched) is var isFetching && (isFetching || AwaitsSpace(new(message))))
            {
                gate.Exit();
                foreach (var request in fetched.Values)
                    request.Wait();
                Thread.Sleep(isFetching ? TimeSpan.Zero : SpacePoll);
                gate.Enter();
            }
            fetcher.Prepared = fetched;
            answer(message);
            fetcher.Prepared = null;
        }
        _workers--;
        gate.Exit();
    }

    bool TryFetchMore(FuseRequest request, Dictionary<string, ObjectFetcher.Request> fetched)
    {
        var needed = Array.FindAll(NeededBy(request), one => !fetched.ContainsKey(one.Source.Key));
        foreach (var extent in needed)
            fetched[extent.Source.Key] = fetcher.Begin(extent.Source.Key);
        if (request.Operation == FuseOperation.Read && needed is [.., var last])
            ReadAhead(last);
        return needed is not [];
    }

    /// <summary>Only a file that is read in order.</summary>
    void ReadAhead(Extent extent)
    {
        var isInOrder = _lastRead.Inode == extent.Inode.Id
            && extent.From - _lastRead.Offset is > 0 and < ReadAheadBytes;
        _lastRead = (extent.Inode.Id, extent.From);
        foreach (var next in isInOrder ? ExtentTable.Absent(extent.Inode, extent.To, extent.To + ReadAheadBytes) : [])
            fetcher.ReadAhead(next.Source.Key);
    }
}

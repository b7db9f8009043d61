namespace QuilActors.Sandbox.Volumes;

/// <summary>Produces the chunks of a snapshot. It holds the lock only for short steps, and neither waits for the disk
/// nor compresses under it.</summary>
sealed class SnapshotServer(LocalCopy copy, Lock gate)
{
    readonly RecordWriter _records = new();
    readonly RecordChunk _chunk = new();
    readonly byte[] _prefetched = new byte[ContentScan.StepBytes];
    IEnumerator<UpcomingRead?>? _steps;
    VolumeStore? _store;
    ExtentServer? _extents;

    public (VolumeReply, ReadOnlyMemory<byte>) Answer(VolumeRequest request, ReadOnlyMemory<byte> body)
    {
        if (request.Verb == VolumeVerb.Extents)
            return Answer(VolumeJson.Decode<ExtentRequest>(body.Span[..request.HeadBytes]), body[request.HeadBytes..]);
        if (request.Verb == VolumeVerb.FirstOfSnapshot)
        {
            lock (gate)
                _steps = VolumeSnapshot.Steps(_store = copy.Store, _records).GetEnumerator();
        }
        _records.Reset();
        var hasMore = true;
        while (!_records.IsFull && (hasMore = TryStep()))
        {
            if (_steps!.Current is { } read)
                copy.Content.Prefetch(read, _prefetched);
        }
        var chunk = _chunk.Encode(_records.Written);
        lock (gate)
        {
            var reply = new VolumeReply { HasMore = hasMore, RecordBytes = _records.Written.Length };
            if (_store == copy.Store)
                return (reply with { State = copy.Settle() }, chunk);
        }
        var refusal = new VolumeRefusal(Refusal.Unavailable, "the volume was restored during its snapshot");
        return (new() { IsRefused = true }, VolumeJson.Encode(refusal));
    }

    (VolumeReply, ReadOnlyMemory<byte>) Answer(ExtentRequest request, ReadOnlyMemory<byte> chunk)
    {
        lock (gate)
        {
            _extents = _extents?.Store == copy.Store ? _extents : new(copy, gate, _chunk);
            copy.Store.Extents.Now = request.Time;
        }
        try
        {
            var result = _extents.Answer(request, chunk.Span);
            lock (gate)
                return (new() { State = copy.Settle(), Usage = copy.Usage }, result);
        }
        catch (Refusal refusal)
        {
            return (new() { IsRefused = true }, VolumeJson.Encode(new VolumeRefusal(refusal.Code, refusal.Message)));
        }
    }

    bool TryStep()
    {
        lock (gate)
            return _store == copy.Store && _steps!.MoveNext();
    }
}

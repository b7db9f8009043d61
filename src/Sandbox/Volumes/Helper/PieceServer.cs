namespace QuilActors.Sandbox.Volumes;

/// <summary>The helper's side of <see cref="IVolumePieces"/>, for one store. It takes the lock for one piece at a time,
/// and never waits for the node. Call it from one thread.</summary>
sealed class PieceServer(LocalCopy copy, Lock gate, RecordChunk codec)
{
    /// <summary>These bound one call.</summary>
    const int AdoptedBytesMax = 256 << 20, SelectedMax = 8_192;

    readonly PieceMatcher _matcher = new(copy.Store);
    readonly List<PieceObject> _adopted = [];
    readonly Dictionary<ObjectChoice, Queue<SelectedObject>> _selected = [];
    readonly RecordQueue _manifest = new(copy.OpenSpill);
    (long Id, SharedSnapshot Content)? _snapshot;
    IEnumerator<ReadOnlyMemory<byte>>? _chunks;
    bool _canRepair;

    public VolumeStore Store { get; } = copy.Store;

    byte[] Buffer => field ??= new byte[Piece.BytesMax];

    /// <exception cref="Refusal">The store or the snapshot has been replaced.</exception>
    public ReadOnlyMemory<byte> Answer(PieceRequest request, ReadOnlySpan<byte> chunk) => request.Verb switch
    {
        PieceVerb.Index => Index(request.Key, request.Number, chunk),
        PieceVerb.Adopt => VolumeJson.Encode(Adopt(chunk, request.IsFirst, request.Number)),
        PieceVerb.Select => VolumeJson.Encode(Select(request.Choice, request.Number, request.IsFirst)),
        PieceVerb.Apply => VolumeJson.Encode(Apply(request.Action, request.Key, chunk)),
        PieceVerb.ShrinkSetAside => DropSetAside(keepsDamaged: true),
        PieceVerb.DropSetAside => DropSetAside(keepsDamaged: false),
        PieceVerb.BeginSnapshot => BeginSnapshot(request.Number),
        PieceVerb.ReadSnapshot => ReadSnapshot(SnapshotOf(request), request),
        _ => VolumeJson.Encode(EndSnapshot(SnapshotOf(request))),
    };

    static Refusal Replaced() => new(Refusal.Unavailable, "the volume was restored meanwhile");

    static IEnumerable<PieceObject> UpTo(long bytes, IEnumerable<PieceObject> objects, Func<PieceObject, long> sizeOf)
    {
        foreach (var one in objects.TakeWhile(_ => bytes > 0))
        {
            bytes -= sizeOf(one);
            yield return one;
        }
    }

    static SelectedObject Describe(PieceObject source) => new(source.Key, source.BytesOf(arePresent: false));

    static long LiveBytes(PieceObject source) => source.Pieces.Sum(
        static one => Math.Min(one.Sum.Blocks * VolumeState.BlockBytes, one.Inode.Attributes.Size - one.From));

    Lock.Scope Enter()
    {
        var scope = gate.EnterScope();
        if (copy.Store == Store)
            return scope;
        scope.Dispose();
        throw Replaced();
    }

    byte[] Index(string key, long sequence, ReadOnlySpan<byte> chunk)
    {
        if (ObjectWrites.Decode(codec, chunk, isKept: false) is not { } writes)
            return [];
        var source = new PieceObject(key, sequence) { Bytes = (chunk.Length, writes.RecordBytes) };
        (source.VerifiedAt, source.IsChecked) = (Store.Pieces.Now, true);
        foreach (var (inode, from, length) in writes.Ranges())
        {
            using (Enter())
                _matcher.Index(source, writes, inode, from, length);
        }
        return [];
    }

    /// <returns>The offset in the records at which to continue; 0 at their end.</returns>
    long Adopt(ReadOnlySpan<byte> chunk, bool isFirst, long from)
    {
        if (isFirst)
        {
            _adopted.Clear();
            _canRepair = false;
            // Other copies may evict this content from now on, and a standby's next checkpoint can be far off.
            using (Enter())
                copy.SetAside.Protect();
        }
        var records = chunk.IsEmpty ? [] : codec.Decode(chunk);
        var reader = new RecordReader(records[(int)from..]);
        for (var read = 0; reader.HasMore && read < AdoptedBytesMax;)
            read += AdoptNext(ref reader);
        copy.CanRepair = _canRepair;
        return reader.HasMore ? records.Length - reader.Remaining : 0;
    }

    int AdoptNext(ref RecordReader reader)
    {
        var (kind, id) = (reader.Kind(), reader.Number());
        if (kind is not (RecordKind.Source or RecordKind.Piece))
        {
            reader.Skip(kind);
            return 0;
        }
        using var scope = Enter();
        if (kind == RecordKind.Piece && reader.Piece(_adopted.Count) is var piece)
            return _matcher.Adopt(id, piece, _adopted[piece.Source], ref _canRepair);
        var listed = reader.Source();
        _adopted.Add(Store.Pieces.Intern(listed));
        _adopted[^1].IsLost = listed.IsLost;
        _adopted[^1].VerifiedAt = Math.Max(_adopted[^1].VerifiedAt, listed.VerifiedAt);
        return 0;
    }

    SelectedObject[] Select(ObjectChoice choice, long bound, bool isFirst)
    {
        using var scope = Enter();
        if (isFirst)
            _selected[choice] = new(Choose(choice, bound).Select(Describe));
        var rest = _selected.GetValueOrDefault(choice) ?? throw Replaced();
        return [.. Enumerable.Range(0, Math.Min(SelectedMax, rest.Count)).Select(_ => rest.Dequeue())];
    }

    IEnumerable<PieceObject> Choose(ObjectChoice choice, long bound)
    {
        var all = Store.Pieces.Objects.Values;
        return choice switch
        {
            ObjectChoice.Lost => all.Where(static one => one.IsLost),
            ObjectChoice.Unlisted => all.Where(one => one.Sequence <= bound)
                .ExceptBy(_adopted.Select(static one => one.Key), static one => one.Key),
            ObjectChoice.Sparse => UpTo(bound,
                all.Where(static one => !one.IsLost && 2 * LiveBytes(one) < one.Bytes.Records).OrderBy(LiveBytes),
                static one => one.BytesOf(arePresent: true) + one.BytesOf(arePresent: false)),
            ObjectChoice.Cold => UpTo(bound,
                all.Where(static one => one.Pieces.Any(static piece => piece.IsPresent)).OrderBy(one => one.Used),
                static one => one.BytesOf(arePresent: true)),
            ObjectChoice.SetAside => UpTo(bound, all.Where(AwaitsCheck), static one => one.Bytes.Records),
            ObjectChoice.Unverified => UpTo(bound, all.Where(NeedsRereading), static one => one.Bytes.Records),
            _ => all,
        };
    }

    bool AwaitsCheck(PieceObject source)
        => !(source.IsChecked = source.IsChecked || !source.Pieces.Any(copy.SetAside.MayHave));

    bool NeedsRereading(PieceObject source) => !source.IsLost
        && !source.WasVerifiedWithin(PieceObject.RereadAge, Store.Pieces.Now) && source.BytesOf(arePresent: true) > 0;

    byte[] DropSetAside(bool keepsDamaged)
    {
        string dropped;
        using (Enter())
            dropped = copy.SetAside.Drop(keepsDamaged);
        FileTree.Delete(dropped);
        return [];
    }

    bool Apply(PieceAction action, string key, ReadOnlySpan<byte> chunk)
    {
        var (writes, isIntact) = (chunk.IsEmpty ? null : ObjectWrites.Decode(codec, chunk, isKept: false), true);
        Piece[] pieces;
        using (Enter())
            pieces = [.. Store.Pieces.Objects.GetValueOrDefault(key)?.Pieces ?? []];
        foreach (var piece in pieces)
        {
            var isVerified = writes?.TryRead(piece, Buffer.AsSpan(0, piece.Length)) == true;
            using (Enter())
                isIntact &= !piece.Source.Pieces.Contains(piece) || Apply(action, piece, isVerified);
        }
        using var scope = Enter();
        if (Store.Pieces.Objects.GetValueOrDefault(key) is { } source)
            (source.IsLost, source.IsChecked, source.VerifiedAt) = (!isIntact, true, isIntact ? Store.Pieces.Now : 0);
        return isIntact;
    }

    bool Apply(PieceAction action, Piece piece, bool isVerified)
    {
        if (isVerified && action != PieceAction.Dissolve)
        {
            if (action == PieceAction.Evict && piece is { IsPresent: true, Inode.DiskReads: 0 })
                Store.Pieces.Evict(piece);
            return true;
        }
        if (!isVerified && action != PieceAction.Dissolve)
            Store.Pieces.NoteDamage(piece.Source);
        if (!piece.IsPresent && !isVerified && !copy.SetAside.TryRead(piece, Buffer))
            return piece.Inode.IsOrphan;
        Store.Pieces.Fill(piece, Buffer);
        Store.Pieces.Remove(piece);
        return true;
    }

    byte[] BeginSnapshot(long id)
    {
        _manifest.Clear();
        using (Enter())
            (_snapshot, Store.Scan) = ((id, new(Store, _manifest)), null);
        return [];
    }

    SharedSnapshot SnapshotOf(PieceRequest request)
        => _snapshot is var (id, content) && id == request.Number ? content : throw Replaced();

    ReadOnlyMemory<byte> ReadSnapshot(SharedSnapshot snapshot, PieceRequest request)
    {
        if (request.IsFirst)
        {
            _chunks = (request.Part == SnapshotPart.Data ? DataChunks(snapshot, request.Key)
                : request.Part == SnapshotPart.Manifest ? snapshot.ManifestChunks(codec)
                : snapshot.ListChunks()).GetEnumerator();
        }
        return _chunks!.MoveNext() ? _chunks.Current : default;
    }

    IEnumerable<ReadOnlyMemory<byte>> DataChunks(SharedSnapshot snapshot, string prefix)
    {
        using var steps = snapshot.Steps(prefix).GetEnumerator();
        for (var hasMore = true; hasMore;)
        {
            while (!snapshot.Data.IsFull && (hasMore = TryStep()))
            {
                if (steps.Current is { } read)
                    copy.Content.Prefetch(read, Buffer);
            }
            var chunk = codec.Encode(snapshot.Data.Written);
            snapshot.CloseObject(chunk.Length);
            yield return chunk;
        }

        bool TryStep()
        {
            using (Enter())
                return steps.MoveNext();
        }
    }

    string? EndSnapshot(SharedSnapshot snapshot)
    {
        (_snapshot, _chunks) = (null, null);
        using (Enter())
            return snapshot.NameLostFiles(new(copy.Files));
    }
}

using System.Globalization;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Storage.Blobs;

/// <summary>Small blobs in a few files. All that wait to be stored are appended to the newest pack and made durable
/// together. Which blob is where is kept in memory, and read from the packs at the start. A deleted one is marked; a
/// pack of which a quarter is deleted is given up soon after: what is left of it moves to the newest.</summary>
sealed class BlobPacks : IDisposable
{
    /// <summary>From here on a new pack is begun.</summary>
    public const long PackBytesMax = 32 << 20;

    /// <summary>Deletions come in crowds: packs are looked at when one is over.</summary>
    public static readonly TimeSpan TidyAfter = TimeSpan.FromSeconds(10);

    /// <summary>Less than this is not worth the work, unless it is all of a pack.</summary>
    const long DeletedBytesMin = 256 << 10;
    const int MovedAtOnce = 64;

    readonly string _folder;
    readonly Func<long, Exception?> _lackOfRoom;
    readonly TimeProvider _time;
    readonly ITimer _tidying;
    readonly Lock _gate = new();
    readonly SemaphoreSlim _writing = new(1);
    readonly List<Arrival> _waiting = [];
    readonly List<BlobPack> _packs = [];
    readonly Dictionary<Bytes32, Entry>[] _blobs = [.. Enumerable.Range(0, byte.MaxValue + 1)
        .Select(static _ => new Dictionary<Bytes32, Entry>())];
    int _number;
    bool _isTidySoon;
    bool _isClosed;

    /// <param name="folder">Made when missing.</param>
    /// <param name="lackOfRoom">Why the disk does not take so many bytes; null when it does.</param>
    /// <param name="time">Says when blobs are given.</param>
    public BlobPacks(string folder, Func<long, Exception?> lackOfRoom, TimeProvider time)
    {
        (_folder, _lackOfRoom, _time) = (folder, lackOfRoom, time);
        _tidying = time.CreateTimer(
            _ => _ = TidyAsync(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        Directory.CreateDirectory(folder);
        var paths = Directory.GetFiles(folder, "*.pack").Order(StringComparer.Ordinal).ToList();
        foreach (var path in paths)
            Load(path, isNewest: path == paths[^1]);
        if (_packs.Exists(IsWorthless))
            TidySoon();
    }

    long Now => _time.GetUtcNow().ToUnixTimeMilliseconds();

    public BlobPlace? Find(Bytes32 hash)
    {
        lock (_gate)
            return BlobsLike(hash).TryGetValue(hash, out var blob) ? blob.Place : null;
    }

    /// <summary>Stores a blob, or notes that one was given again.</summary>
    /// <returns>What went wrong; null when it is durable.</returns>
    public async Task<Exception?> PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
    {
        var isWhole = false;
        try
        {
            isWhole = await ReadAsync(hash) is { } known && BlobPack.HasHash(hash, known);
        }
        catch (IOException)
        {
            // A new record takes the place of one that cannot be read.
        }
        return isWhole && Touch(hash) ? null : await StoreAsync(new Arrival(hash, data, Now, From: null));
    }

    /// <summary>The whole blob, unchecked; null when it is not here.</summary>
    public async ValueTask<byte[]?> ReadAsync(Bytes32 hash)
    {
        if (Find(hash) is not { } place)
            return null;
        var data = new byte[place.Length];
        return await ReadAsync(hash, 0, data) < 0 ? null : data;
    }

    /// <summary>Bytes from an offset on; how many, or -1 when the blob is not here.</summary>
    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
    {
        while (Find(hash) is { } place)
        {
            try
            {
                return await place.Pack.ReadAsync(place, offset, destination);
            }
            catch (ObjectDisposedException) when (Find(hash) != place)
            {
                // It moved to another pack just then.
            }
        }
        return -1;
    }

    /// <returns>Whether it was here.</returns>
    public bool Delete(Bytes32 hash)
    {
        BlobPlace place;
        lock (_gate)
        {
            if (!BlobsLike(hash).Remove(hash, out var blob))
                return false;
            place = blob.Place;
            place.Pack.LiveBytes -= place.RecordBytes;
            if (IsWorthless(place.Pack))
                TidySoon();
        }
        place.Pack.MarkDeleted(place);
        return true;
    }

    public List<StoredBlob> List(byte first)
    {
        var now = Now;
        lock (_gate)
        {
            return [.. _blobs[first].Select(blob => new StoredBlob(
                blob.Key, blob.Value.Place.Length, TimeSpan.FromMilliseconds(now - blob.Value.GivenMs)))];
        }
    }

    /// <summary>Gives up the packs that are not worth their room. When there is none for what is left of one, it is
    /// tried again later.</summary>
    public async Task TidyAsync()
    {
        while (await GiveUpOneAsync() is { } pack)
        {
            foreach (var some in BlobsIn(pack).Chunk(MovedAtOnce))
            {
                var faults = await Task.WhenAll(some.Select(blob => MoveAsync(blob.Key, blob.Value)));
                if (!Array.Exists(faults, static fault => fault is not null))
                    continue;
                _tidying.Change(TidyAfter, Timeout.InfiniteTimeSpan);
                return;
            }
            Remove(pack);
        }
    }

    public void Dispose()
    {
        _tidying.Dispose();
        _writing.Wait();
        lock (_gate)
        {
            _isClosed = true;
            _packs.ForEach(static pack => pack.Dispose());
        }
        _writing.Release();
    }

    Dictionary<Bytes32, Entry> BlobsLike(Bytes32 hash)
    {
        Span<byte> bytes = stackalloc byte[Bytes32.Length];
        hash.CopyTo(bytes);
        return _blobs[bytes[0]];
    }

    // False when it was deleted just then.
    bool Touch(Bytes32 hash)
    {
        lock (_gate)
        {
            if (!BlobsLike(hash).TryGetValue(hash, out var blob))
                return false;
            BlobsLike(hash)[hash] = blob with { GivenMs = Now };
            return true;
        }
    }

    void Load(string path, bool isNewest)
    {
        _number = int.Parse(Path.GetFileNameWithoutExtension(path), CultureInfo.InvariantCulture);
        var pack = BlobPack.Open(path);
        _packs.Add(pack);
        foreach (var (hash, place, givenMs) in pack.Scan(isNewest))
        {
            if (givenMs != 0)
                Place(hash, new Entry(place, givenMs));
        }
    }

    // Where a blob is from now on; the record before is worth nothing any more.
    BlobPlace? Place(Bytes32 hash, Entry blob)
    {
        var blobs = BlobsLike(hash);
        var before = blobs.TryGetValue(hash, out var known) ? known.Place : (BlobPlace?)null;
        if (before is { } old)
            old.Pack.LiveBytes -= old.RecordBytes;
        blobs[hash] = blob with { GivenMs = Math.Max(blob.GivenMs, known.GivenMs) };
        blob.Place.Pack.LiveBytes += blob.Place.RecordBytes;
        return before;
    }

    async Task<Exception?> StoreAsync(Arrival arrival)
    {
        lock (_gate)
            _waiting.Add(arrival);
        await _writing.WaitAsync();
        try
        {
            // Whoever comes first writes for all who wait.
            if (!arrival.IsOver)
                await Task.Run(StoreWaiting);
        }
        finally
        {
            _writing.Release();
        }
        return arrival.Fault;
    }

    void StoreWaiting()
    {
        List<Arrival> arrivals;
        lock (_gate)
        {
            arrivals = [.. _waiting];
            _waiting.Clear();
        }
        // What moves gives back more room than it takes.
        if (_lackOfRoom(arrivals.Sum(static arrival => arrival.From is null ? arrival.Data.Length : 0L)) is { } lack)
        {
            foreach (var refused in arrivals.Where(static arrival => arrival.From is null))
                refused.End(lack);
            arrivals.RemoveAll(static arrival => arrival.IsOver);
        }
        try
        {
            if (arrivals.Count > 0)
                Append(arrivals);
            arrivals.ForEach(static arrival => arrival.End(null));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ObjectDisposedException)
        {
            arrivals.ForEach(arrival => arrival.End(e));
        }
    }

    void Append(List<Arrival> arrivals)
    {
        var pack = Newest();
        var offset = pack.End;
        pack.Append([.. arrivals.SelectMany(static arrival
            => BlobPack.Record(arrival.Hash, arrival.Data, arrival.GivenMs))]);
        var deleted = new List<BlobPlace>();
        lock (_gate)
        {
            foreach (var arrival in arrivals)
            {
                var place = new BlobPlace(pack, offset, arrival.Data.Length);
                offset += place.RecordBytes;
                // It was deleted, or stored anew, while it moved.
                if (arrival.From is { } from && Find(arrival.Hash) != from)
                    deleted.Add(place);
                else if (Place(arrival.Hash, new Entry(place, arrival.GivenMs)) is { } before)
                    deleted.Add(before);
            }
        }
        deleted.ForEach(static place => place.Pack.MarkDeleted(place));
    }

    BlobPack Newest()
    {
        ObjectDisposedException.ThrowIf(_isClosed, this);
        lock (_gate)
        {
            if (_packs.Count > 0 && _packs[^1] is { IsGivenUp: false, End: < PackBytesMax } newest)
                return newest;
        }
        var pack = BlobPack.Open(Path.Combine(_folder, $"{++_number:D8}.pack"));
        lock (_gate)
            _packs.Add(pack);
        return pack;
    }

    void TidySoon()
    {
        if (_isTidySoon)
            return;
        _isTidySoon = true;
        _tidying.Change(TidyAfter, Timeout.InfiniteTimeSpan);
    }

    static bool IsWorthless(BlobPack pack)
    {
        var deleted = pack.End - pack.LiveBytes;
        return deleted > 0 && (pack.LiveBytes == 0 || (deleted >= DeletedBytesMin && deleted >= pack.End / 4));
    }

    // While nobody writes: from then on nothing is added to it. The emptiest comes first, since its room helps others.
    async Task<BlobPack?> GiveUpOneAsync()
    {
        await _writing.WaitAsync();
        try
        {
            lock (_gate)
            {
                var pack = _isClosed ? null : _packs.Where(IsWorthless).MinBy(static pack => pack.LiveBytes);
                _isTidySoon = pack is not null;
                pack?.IsGivenUp = true;
                return pack;
            }
        }
        finally
        {
            _writing.Release();
        }
    }

    List<KeyValuePair<Bytes32, Entry>> BlobsIn(BlobPack pack)
    {
        lock (_gate)
            return [.. _blobs.SelectMany(static blobs => blobs).Where(blob => blob.Value.Place.Pack == pack)];
    }

    async Task<Exception?> MoveAsync(Bytes32 hash, Entry blob)
    {
        var data = new byte[blob.Place.Length];
        try
        {
            await blob.Place.Pack.ReadAsync(blob.Place, 0, data);
        }
        catch (Exception e) when (e is IOException or ObjectDisposedException)
        {
            return e;
        }
        if (BlobPack.HasHash(hash, data))
            return await StoreAsync(new Arrival(hash, data, blob.GivenMs, blob.Place));
        // Its bytes went bad. Whoever needs it gets it from another replica.
        if (Find(hash) == blob.Place)
            Delete(hash);
        return null;
    }

    void Remove(BlobPack pack)
    {
        lock (_gate)
        {
            Invariant.Require(pack.LiveBytes == 0, "a pack is deleted when no blob is left in it");
            _packs.Remove(pack);
        }
        pack.Delete();
    }

    readonly record struct Entry(BlobPlace Place, long GivenMs);

    /// <summary>A blob on its way into a pack.</summary>
    /// <param name="Hash">Its name.</param>
    /// <param name="Data">Its bytes.</param>
    /// <param name="GivenMs">When it was given.</param>
    /// <param name="From">Where it is until then, if it moves.</param>
    sealed record Arrival(Bytes32 Hash, ReadOnlyMemory<byte> Data, long GivenMs, BlobPlace? From)
    {
        public bool IsOver { get; private set; }

        public Exception? Fault { get; private set; }

        public void End(Exception? fault) => (IsOver, Fault) = (true, fault);
    }
}

using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Stripes;

/// <summary>Gathers the packs of one run: it verifies those that it may reuse, and packs the items that they lack.
/// </summary>
sealed class PackWriter(BackupRepository repository, BackupRunId run, Entropy random)
{
    const int PackBytes = 8 << 20, PackItemsMax = 1 << 16, ReadAtOnce = 4;

    readonly List<PackEntry> _written = [];
    readonly OpenPack _blocks = new(hasBlocks: true), _records = new(hasBlocks: false);
    PackReuse _reuse = new(0);
    long _writtenBytes;

    /// <summary>Any thread may read it.</summary>
    public long WrittenBytes => Interlocked.Read(ref _writtenBytes);

    public int DamagedPacks { get; private set; }

    /// <summary>Why a file that may be intact was not reused; null if all could be read.</summary>
    public string? ReadError { get; private set; }

    IBackupStore Store => repository.Store;

    /// <summary>Verifies the packs of the newest backup and of the interrupted runs since. Other packs may be about to
    /// be deleted.</summary>
    /// <param name="readEvery">The period in which each unchanged pack is read once; null to read none.</param>
    public async Task LoadAsync(uint keyEpoch, Instant now, TimeSpan? readEvery)
    {
        var newest = (await repository.ManifestsAsync()).LastOrDefault();
        (var manifest, ReadError) = newest is null ? default : await repository.ReadAsync(newest);
        var known = PackReuse.WorthReusing(manifest?.Header.KeyEpoch == keyEpoch ? manifest.Packs : []);
        var files = await repository.PacksAsync();
        _reuse = new PackReuse(known.Sum(static pack => pack.Count));
        DamagedPacks = await AddAllAsync(known.Select(pack => ReadAsync(pack, IsDue(pack) || !IsUnchanged(pack))));
        var unfinished = files.Keys.Where(name => BackupRunId.Of(name)?.Number > (newest?.Number ?? 0));
        await AddAllAsync(unfinished.Select(async name => Open(name, await TargetRead.OfAsync(Store, name))));

        bool IsDue(PackEntry pack) => readEvery is { } period
            && PackReuse.IsDueForReading(pack.Name, manifest!.Header.Point.Time, now, period);

        bool IsUnchanged(PackEntry pack)
            => pack.Tag != "" && files.GetValueOrDefault(pack.Name) == new TargetFile(pack.Name, pack.Bytes, pack.Tag);
    }

    /// <inheritdoc cref="PackReuse.TryUse"/>
    public bool TryReuse(UInt128 digest, int bytes) => _reuse.TryUse(digest, bytes);

    public Task AddAsync(PackItem item, bool isBlock)
    {
        var pack = isBlock ? _blocks : _records;
        pack.Items.Add(item);
        pack.Bytes += item.Data.Length;
        return pack.Bytes >= PackBytes || pack.Items.Count == PackItemsMax ? FlushAsync(pack) : Task.CompletedTask;
    }

    /// <returns>All packs of the backup, which the target has just listed.</returns>
    public async Task<List<PackEntry>> EndAsync()
    {
        await FlushAsync(_blocks);
        await FlushAsync(_records);
        var files = await repository.PacksAsync();
        return [.. _reuse.Used.Concat(_written).Select(WithTag)];

        PackEntry WithTag(PackEntry pack)
        {
            if (!files.TryGetValue(pack.Name, out var file) || file.Bytes != pack.Bytes)
                throw new BackupStoreException($"{pack.Name} was changed or deleted during the backup");
            return pack.Verified == run.Number ? pack with { Tag = file.Tag } : pack;
        }
    }

    /// <returns>How many were missing or damaged.</returns>
    async Task<int> AddAllAsync(IEnumerable<Task<PackRead>> reads)
    {
        var damaged = 0;
        foreach (var some in reads.Chunk(ReadAtOnce))
        {
            foreach (var read in await Task.WhenAll(some))
            {
                if (read.Intact is var (pack, contents))
                    _reuse.Add(pack, contents);
                else if (read.Error is { } error)
                    ReadError ??= error;
                else
                    damaged++;
            }
        }
        return damaged;
    }

    async Task<PackRead> ReadAsync(PackEntry pack, bool isWhole)
    {
        if (!isWhole)
        {
            var head = await TargetRead.OfAsync(Store, pack.Name, BackupCipher.HeadBytesOf(pack));
            if (repository.Cipher.DecryptContents(pack.Name, head.Content) is { } contents)
                return new((pack, contents));
            if (head.Content is null)
                return new(null, head.Error);
        }
        return Open(pack.Name, await TargetRead.OfAsync(Store, pack));
    }

    PackRead Open(string name, TargetRead read)
    {
        if (read.Content is not { } file || repository.Cipher.DecryptPack(name, file) is null)
            return new(null, read.Error);
        var contents = repository.Cipher.DecryptContents(name, file)!;
        return new((new PackEntry(name, contents.HasBlocks, file.Length, contents.Items.Count, run.Number), contents));
    }

    async Task FlushAsync(OpenPack pack)
    {
        if (pack.Items.Count == 0)
            return;
        var name = run.Pack(_written.Count);
        var file = repository.Cipher.EncryptPack(name, pack.HasBlocks, pack.Items, random);
        _written.Add(new PackEntry(name, pack.HasBlocks, file.Length, pack.Items.Count, run.Number).WithAllUsed());
        pack.Items.Clear();
        pack.Bytes = 0;
        await repository.PutAsync(name, file);
        Interlocked.Add(ref _writtenBytes, file.Length);
    }

    /// <summary>With neither field, the pack is missing or damaged.</summary>
    sealed record PackRead((PackEntry, PackContents)? Intact, string? Error = null);

    sealed class OpenPack(bool hasBlocks)
    {
        public bool HasBlocks => hasBlocks;

        public List<PackItem> Items { get; } = [];

        public int Bytes { get; set; }
    }
}

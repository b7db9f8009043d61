using System.Buffers;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.TestKit.Sim;

/// <summary>A node's LSM files, in memory. Only the confirmed manifest and the files that it names survive a restart,
/// and a power loss can undo a recent confirmation.</summary>
sealed class SimLsmStore(World world, SimDisk disk) : ILsmStore
{
    public const string Flushed = "lsm-flushed", Merged = "lsm-merged", Reopened = "lsm-reopened";

    /// <summary>How long the file system may take to make a rename durable.</summary>
    static readonly TimeSpan RenameDelay = TimeSpan.FromSeconds(5);

    readonly SortedDictionary<uint, Folder> _folders = [];

    public ILsmFiles Open(uint shard, Action onDamage)
    {
        _folders.TryAdd(shard, new Folder());
        return new OpenFolder(world, disk, _folders[shard], onDamage);
    }

    public void Remove(uint shard) => _folders.Remove(shard);

    public void RemoveBefore(uint shard)
    {
        foreach (var older in _folders.Keys.Where(number => number < shard).ToArray())
            Remove(older);
    }

    public void Crash(CrashMode mode)
    {
        if (mode == CrashMode.WipeDisk)
            _folders.Clear();
        foreach (var folder in _folders.Values)
        {
            if (mode == CrashMode.LoseUnsynced && world.Now < folder.DurableAt && disk.Random.Chance(0.5))
                folder.Current = folder.Previous;
        }
    }

    /// <returns>Puts the files that are confirmed now on the wiped disk.</returns>
    public Action<SimNode> Backup()
    {
        var manifests = _folders.Select(pair => (pair.Key, pair.Value.Current)).ToArray();
        return node =>
        {
            foreach (var (shard, manifest) in manifests)
                node.Shelves._folders[shard] = new Folder { Current = manifest };
        };
    }

    sealed record Manifest(byte[] Bytes, Dictionary<long, ArrayBufferWriter<byte>> Files);

    sealed class Folder
    {
        public Manifest? Current { get; set; }

        public Manifest? Previous { get; set; }

        public TimeSpan DurableAt { get; set; }
    }

    sealed class OpenFolder(World world, SimDisk disk, Folder folder, Action onDamage) : ILsmFiles
    {
        Manifest? _found = folder.Current, _proposed;
        long _lastNumber = folder.Current?.Files.Keys.DefaultIfEmpty().Max() ?? 0;
        bool _isClosed;

        public bool IsDiscarded { get; private set; }

        public long Reads { get; set; }

        public LsmManifest? TakeFound()
        {
            if (_found is not { } found)
                return null;
            _found = null;
            world.Hit(Reopened);
            return LsmManifest.Read(found.Bytes, (number, _) => new MemoryFile(this, number, found.Files[number]));
        }

        public IAtomOutput Create()
        {
            RequireWritable();
            world.Hit(Flushed);
            return new MemoryFile(this, ++_lastNumber, new ArrayBufferWriter<byte>());
        }

        public void Propose(LsmManifest list)
        {
            RequireWritable();
            _proposed = new Manifest(
                list.ToArray(), list.Files.ToDictionary(file => file.Number, file => ((MemoryFile)file).Content));
        }

        public void Confirm()
        {
            if (_proposed is null || _isClosed || IsDiscarded)
                return;
            (folder.Previous, folder.Current, _proposed) = (folder.Current, _proposed, null);
            folder.DurableAt = world.Now + RenameDelay;
        }

        public void Discard()
        {
            if (!_isClosed)
                folder.Current = folder.Previous = null;
            IsDiscarded = true;
        }

        public async Task<T> RunAsync<T>(Func<T> work)
        {
            await disk.DelayAsync(20 * disk.SyncLatency());
            var (reads, number) = (Reads, _lastNumber);
            var result = work();
            if (Reads > reads && _lastNumber > number)
                world.Hit(Merged);
            return result;
        }

        public void Dispose() => _isClosed = true;

        public InvalidDataException Damaged(long number)
        {
            var isFirst = !IsDiscarded && !_isClosed;
            Discard();
            if (isFirst)
                onDamage();
            return new InvalidDataException($"LSM file {number} is damaged");
        }

        void RequireWritable()
        {
            if (_isClosed || disk.Has(DiskFaultKind.WriteError) || disk.Has(DiskFaultKind.Full))
                throw new IOException(_isClosed ? "the shard has stopped" : "cannot write to the disk");
        }
    }

    sealed class MemoryFile(OpenFolder folder, long number, ArrayBufferWriter<byte> content) : IAtomFile, IAtomOutput
    {
        public ArrayBufferWriter<byte> Content => content;

        public long Number => number;

        public long Length { get; private set; } = content.WrittenCount;

        public IAtomFile File => this;

        public long Append(ReadOnlySpan<byte> bytes)
        {
            content.Write(bytes);
            return content.WrittenCount - bytes.Length;
        }

        public void Complete() => Length = content.WrittenCount;

        public void Read(long offset, Span<byte> bytes)
        {
            if (offset + bytes.Length > Length)
                throw Damaged();
            folder.Reads++;
            content.WrittenSpan.Slice((int)offset, bytes.Length).CopyTo(bytes);
        }

        public InvalidDataException Damaged() => folder.Damaged(number);
    }
}

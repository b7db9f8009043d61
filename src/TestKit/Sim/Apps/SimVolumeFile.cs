using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for a volume's helper process. The content is a list of pages, and a chunk assigns their number
/// and some of them. As on a real node, a snapshot reads the content while the app changes it.</summary>
sealed class SimVolumeFile(SimVolumes all, SimVolumeFolder folder, SimNode node, ActorSystem system) : IVolumeFile
{
    public const string Password = "generated";

    const int ChunkPages = 48;
    const string PasswordPrefix = "secret:";

    static readonly TimeSpan ChunkTime = TimeSpan.FromMilliseconds(1), SlowChunkTime = TimeSpan.FromMilliseconds(400);

    /// <summary>A page is never changed, so it is hashed once.</summary>
    static readonly ConditionalWeakTable<byte[], object> Hashes = [];

    /// <summary>The content without the unread changes.</summary>
    byte[][] _read = [];
    bool _isClosed;

    public SimPages Content => _isClosed ? throw DatabaseException.Unavailable("its helper has ended") : folder.Content;

    public VolumeState State => StateOf(folder.Content.Pages);

    public long BytesMax { get; set; }

    public Action? OnRoundWanted { get; set; }

    public string Folder => "";

    public long WalBytes => 0;

    string StoredPassword => folder.Content.Records.Split(' ')
        .LastOrDefault(static one => one.StartsWith(PasswordPrefix, StringComparison.Ordinal))
        ?[PasswordPrefix.Length..] ?? Password;

    public Task<VolumeCheckpoint?> ResumeAsync()
    {
        if (folder.Checkpoint is null || !Content.Pages.SequenceEqual(folder.Replayed))
            Empty();
        _read = folder.Replayed;
        return Task.FromResult(folder.Checkpoint);
    }

    public void KeepCopy(bool isLastCopy) => folder.IsLastCopy = isLastCopy;

    public Task<bool> TryReuseAsync(DatabaseImage image)
        => Task.FromResult(Content.Pages.SequenceEqual(_read) && State.ToImage() == image);

    public Task RestoreAsync(Func<IPageWriter, Task> write)
    {
        all.Restores.Add(node);
        Empty();
        return ReplayAsync(write);
    }

    public Task ReplayAsync(Func<IPageWriter, Task> write)
    {
        if (!Content.Pages.SequenceEqual(folder.Replayed))
            folder.Checkpoint = null;
        return write(new Writer(this));
    }

    public async Task<bool> TrySaveAsync(VolumeCheckpoint checkpoint)
    {
        if (!await TryReuseAsync(checkpoint.Position.Image))
            return false;
        (folder.Checkpoint, folder.Replayed) = (checkpoint, _read);
        return true;
    }

    public Task AttachAsync() => system.Delay(ChunkTime);

    public Task<IPageReader?> ReadChangesAsync(CheckpointMode checkpoint)
    {
        (var before, _read) = (_read, [.. Content.Pages]);
        return Task.FromResult<IPageReader?>(
            before.SequenceEqual(_read) ? null : new Reader(before, _read, () => system.Delay(ChunkTime)));
    }

    public IPageReader ReadSnapshot() => new Reader([], Content.Pages, async () =>
    {
        await system.Delay(SlowChunkTime);
        all.DuringSnapshot?.Invoke(node);
    });

    /// <summary>The content is the only file, and a new password is one of its records.</summary>
    public async Task WriteFileAsync(string path, Stream? content)
    {
        if (path == ServiceSpecs.PasswordFile)
        {
            Content.Append(PasswordPrefix + TextFile.Read(content!));
            return;
        }
        Content.Resize(0);
        var page = new byte[SimPages.PageSize];
        while (content is not null && await content.ReadAsync(page) > 0)
            Content.Write(Content.Pages.Count, page);
    }

    public Task<string> SaveArchiveAsync()
    {
        all.Archives.Add(Content.Records);
        return Task.FromResult("saved.tar");
    }

    /// <summary>Every volume already has the password of a stack.</summary>
    public Task<long> SizeOfAsync(string path) => path == ServiceSpecs.PasswordFile
        ? Task.FromResult<long>(StoredPassword.Length) : throw new NotSupportedException();

    public async Task<bool> TryReadFileAsync(string path, Stream content)
    {
        await SizeOfAsync(path);
        await content.WriteAsync(Encoding.UTF8.GetBytes(StoredPassword));
        return true;
    }

    public Task ImportAsync(string folder, Stream tar) => throw new NotSupportedException();

    public Task ExportAsync(string folder, Stream tar) => throw new NotSupportedException();

    public Task<VolumeAccess> AccessAsync() => throw new NotSupportedException();

    public void Detach()
    {
    }

    public void Dispose() => _isClosed = true;

    internal static VolumeState StateOf(IReadOnlyList<byte[]> pages) => new(
        (long)pages.Count * SimPages.PageSize, pages.Count,
        pages.Aggregate(0UL, static (sum, page) => unchecked((sum * 31) + HashOf(page))));

    static ulong HashOf(byte[] page)
        => (ulong)Hashes.GetValue(page, static one => BitConverter.ToUInt64(SHA256.HashData(Trim(one))));

    static ReadOnlySpan<byte> Trim(byte[] page) => page.AsSpan(0, page.AsSpan().LastIndexOfAnyExcept((byte)0) + 1);

    void Empty()
    {
        Content.Resize(0);
        (folder.Checkpoint, folder.Replayed, folder.IsCorrupt, _read) = (null, [], false, []);
    }

    async Task ApplyAsync(ReadOnlyMemory<byte> chunk)
    {
        await system.Delay(all.SlowDisks.Contains(node) ? SlowChunkTime : ChunkTime);
        if (folder.IsCorrupt)
        {
            Dispose();
            throw DatabaseException.Damaged("a record does not fit the content");
        }
        var reader = new CanonicalReader(chunk.Span);
        Content.Resize((int)reader.U32());
        while (reader.Remaining > 0)
            Content.Write((int)reader.U32(), reader.Bytes(SimPages.PageSize));
        folder.Replayed = _read = [.. Content.Pages];
    }

    sealed class Writer(SimVolumeFile file) : IPageWriter
    {
        public DatabaseImage Image => file.State.ToImage();

        public Task WriteAsync(DatabaseImage image, ReadOnlyMemory<byte> chunk)
            => chunk.IsEmpty ? Task.CompletedTask : file.ApplyAsync(chunk);

        public void Dispose()
        {
        }
    }

    sealed class Reader(byte[][] before, IReadOnlyList<byte[]> after, Func<Task> pause) : IPageReader
    {
        int _next;

        public DatabaseImage Image => StateOf(after).ToImage();

        public int Pages { get; private set; }

        public bool HasMore { get; private set; } = true;

        public async Task<ReadOnlyMemory<byte>> ReadAsync()
        {
            if (!HasMore)
                return default;
            await pause();
            var changed = after.Index().Skip(_next).Where(one => one.Item != before.ElementAtOrDefault(one.Index))
                .Take(ChunkPages).ToList();
            (HasMore, _next) = (changed.Count == ChunkPages, changed.LastOrDefault().Index + 1);
            Pages += changed.Count * (SimPages.PageSize / VolumeState.BlockBytes);
            return Fields.Join(writer =>
            {
                writer.Count(after.Count);
                foreach (var (index, page) in changed)
                {
                    writer.Count(index);
                    writer.Bytes(Trim(page));
                }
            });
        }
    }
}

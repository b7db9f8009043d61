using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Copies the shared files of a job that is about to start.</summary>
sealed class SharedFileReader(IAppObjects objects, CancellationToken cancel)
{
    const int ParallelReads = 16;

    readonly List<(SharedFiles From, AppObjectInfo Item)> _listed = [];

    /// <exception cref="Refusal">A source is empty, or there are too many files or bytes.</exception>
    public async Task<byte[]> PackAsync(IEnumerable<SharedFiles> sources)
    {
        foreach (var source in sources)
            await ListAsync(source);
        List<TaskFile> files = [];
        foreach (var chunk in _listed.Chunk(ParallelReads))
            files.AddRange(await Task.WhenAll(chunk.Select(one => ReadAsync(one.From, one.Item))));
        return SharedFiles.Pack(files);
    }

    async Task ListAsync(SharedFiles from)
    {
        var (source, before, after) = (from.Source, _listed.Count, default(string));
        while (await objects.ListAsync(IAppObjects.Root, source.Bucket, source.Prefix, after, cancel)
            is [.., var last] page)
        {
            _listed.AddRange(page.Where(TaskKeys.IsInput).Select(item => (from, item)));
            if (_listed.Count > TaskLimits.SharedFilesMax
                || _listed.Sum(static one => one.Item.Size) > TaskLimits.DataBytesMax)
            {
                throw new Refusal(Refusal.OverLimit, $"with {source}, the shared files exceed "
                    + $"{TaskLimits.DataBytesMax >> 20} MiB or {TaskLimits.SharedFilesMax} files; use a longer prefix");
            }
            after = last.Key;
        }
        if (_listed.Count == before)
            throw source.NoObjects();
    }

    async Task<TaskFile> ReadAsync(SharedFiles from, AppObjectInfo item)
        => await objects.GetAsync(IAppObjects.Root, from.Source.Bucket, item.Key, (int)item.Size, cancel) is { } found
            ? new(from.PathOf(item.Key), found.Content)
            : throw new Refusal(PartRun.Changed, $"{FailureText.Of(item.Key)} was deleted meanwhile; try again");
}

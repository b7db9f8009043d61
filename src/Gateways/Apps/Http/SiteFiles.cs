using Microsoft.Extensions.Caching.Memory;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>Reads sites from their deployed files, or from a bucket with the app's rights. Deployed content is named by
/// its hash, so indexes and small files are cached without invalidation. Everything else is streamed.</summary>
sealed class SiteFiles(AppFiles deployed, ObjectAccess objects, TimeProvider time) : ISiteFiles, IDisposable
{
    const int CacheBytes = 64 << 20, CachedFileBytesMax = 256 << 10, EntryBytes = 512;

    /// <summary>A parsed index takes about this many times the size of its JSON.</summary>
    const int IndexGrowth = 3;

    readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = CacheBytes, CompactionPercentage = 0.3 });
    readonly Lock _adding = new();

    // Each stream holds a few blocks in memory. Long downloads must not delay the pages.
    readonly Admission _short = new(new AdmissionLimits(), static () => false, time);
    readonly Admission _long = new(new AdmissionLimits { RunningMax = 128 }, static () => false, time);

    public Task<SiteFile?> FindAsync(DeployedApp app, string path, CancellationToken cancel) => app.Manifest.Site switch
    {
        { Index: { } index } => FindDeployedAsync(app, index, path, cancel),
        { Bucket: { } bucket } site when SitePaths.KeyOf(site, path) is var key && ObjectRules.IsKey(key)
            => FindObjectAsync(app, bucket, key, cancel),
        _ => Task.FromResult<SiteFile?>(null),
    };

    public void Dispose() => _cache.Dispose();

    /// <summary>Many S3 clients store a generic type unless they are given one.</summary>
    static string TypeOf(ObjectInfo info)
        => info.ContentType is "" or "binary/octet-stream" || !S3Headers.CanCarry(info.ContentType)
            ? ContentTypes.Of(info.Key) : info.ContentType;

    async Task<SiteFile?> FindDeployedAsync(DeployedApp app, AppFile index, string path, CancellationToken cancel)
    {
        var files = await CachedAsync(index.Sha256, index.Size * IndexGrowth, async () =>
            (await deployed.ReadIndexAsync(index, CancellationToken.None)).ToDictionary(file => file.Path), cancel);
        return files.GetValueOrDefault(path) is not { } found ? null : new SiteFile((ulong)found.Size, found.Sha256,
            null, ContentTypes.Of(path), (http, range) => SendAsync(http, app, found, range));
    }

    async Task SendAsync(HttpContext http, DeployedApp app, AppFile file, ByteRange range)
    {
        var cancel = http.RequestAborted;
        if (file.Size <= CachedFileBytesMax)
        {
            var content = await CachedAsync(file.Sha256, file.Size, async () =>
            {
                using var reading = await EnterAsync(app, 0, CancellationToken.None);
                return await deployed.ReadAsync(file, CancellationToken.None);
            }, cancel);
            await ResponseBody.SendAsync(http, content.AsMemory((int)range.Start, (int)range.Length));
            return;
        }
        using var slot = await EnterAsync(app, range.Length, cancel);
        var info = await deployed.FindAsync(file, cancel);
        await objects.CopyAsync(IAppObjects.Root, info, range, new ResponseBody(http), cancel);
    }

    async Task<SiteFile?> FindObjectAsync(DeployedApp app, string bucket, string key, CancellationToken cancel)
    {
        using var finding = await EnterAsync(app, 0, cancel);
        try
        {
            return await objects.FindAsync(app.User, bucket, key, cancel) is not { } info ? null
                : new SiteFile(info.Size, info.ETag, info.Modified, TypeOf(info), async (http, range) =>
                {
                    using var slot = await EnterAsync(app, range.Length, cancel);
                    await objects.CopyAsync(app.User, info, range, new ResponseBody(http), cancel);
                })
                { Headers = ObjectJson.HeadersOf(info) };
        }
        catch (FilesException deleted) when (deleted.Error == FilesError.NoSuchBucket)
        {
            return null;
        }
    }

    async Task<IDisposable> EnterAsync(DeployedApp app, ulong bytes, CancellationToken cancel)
        => await (bytes > FilesLimits.BlockBytes ? _long : _short).EnterAsync(app.Name, cancel)
            ?? throw AppHttpError.Busy();

    /// <summary>Concurrent requests share one read. A failed read is repeated by the next request.</summary>
    Task<T> CachedAsync<T>(string hash, long bytes, Func<Task<T>> read, CancellationToken cancel)
    {
        var key = (hash, typeof(T));
        lock (_adding)
        {
            if (_cache.Get<Task<T>>(key) is not { IsFaulted: false, IsCanceled: false } entry)
            {
                entry = _cache.Set(key, Task.Run(read, CancellationToken.None), new MemoryCacheEntryOptions
                {
                    Size = Math.Min(bytes + EntryBytes, CacheBytes / 4),
                    SlidingExpiration = TimeSpan.FromMinutes(10),
                });
            }
            return entry.WaitAsync(cancel);
        }
    }
}

using Microsoft.Extensions.Caching.Memory;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.S3;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Apps;

/// <summary>Reads sites from their deployed files, or from a bucket with the app's rights. Deployed content is named by
/// its hash, so indexes and small files are cached without invalidation. Everything else is streamed.</summary>
sealed class SiteFiles(AppFiles deployed, ObjectAccess objects, TimeProvider time) : ISiteFiles, IDisposable
{
    const int CacheBytes = 64 << 20, CachedFileBytesMax = 256 << 10, CompressedFileBytesMax = 4 << 20,
        EntryBytes = 512;

    /// <summary>A parsed index takes about this many times the size of its JSON.</summary>
    const int IndexGrowth = 3;

    /// <summary>Only the assets of an earlier index are kept. All of one app must fit into the cache together.
    /// </summary>
    const int EarlierIndexBytesMax = CacheBytes / 4 / VersionRetention.RecentCount;

    readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = CacheBytes, CompactionPercentage = 0.3 });
    readonly BackgroundWork _work = new();
    readonly Lock _adding = new();

    // Each stream holds a few blocks in memory. Long downloads must not delay the pages.
    readonly Admission _short = new(new AdmissionLimits(), static () => false, time);
    readonly Admission _long = new(new AdmissionLimits { RunningMax = 128 }, static () => false, time);

    public Task<SiteFile?> FindAsync(DeployedApp app, string path, CancellationToken cancel) => app.Manifest.Site switch
    {
        { Index: { } index } => FindDeployedAsync(app, index, path, cancel),
        { Bucket: { } bucket } site when SitePaths.KeyOf(site, path) is var key && ObjectRules.IsKey(key)
            => FindObjectAsync(app, app.User, bucket, key, cancel),
        _ => Task.FromResult<SiteFile?>(null),
    };

    public async Task<SiteFile?> FindEarlierAsync(DeployedApp app, string path, CancellationToken cancel)
    {
        var now = time.GetUtcNow().ToUnixTimeMilliseconds();
        foreach (var (site, _, user) in app.EarlierSites.Where(one => one.Until > now))
        {
            try
            {
                var file = site.Index is { } index ? await FindDeployedAsync(app, index, path, cancel)
                    : user is not null && SitePaths.KeyOf(site, path) is var key && ObjectRules.IsKey(key)
                        ? await FindObjectAsync(app, user, site.Bucket!, key, cancel) : null;
                if (file is not null)
                    return file;
            }
            catch (Exception fault) when (S3Error.From(fault)?.Status is 403 or 404)
            {
                // That site has been closed or deleted since.
            }
        }
        return null;
    }

    public void Dispose()
    {
        _work.Stop();
        _cache.Dispose();
    }

    /// <summary>Many S3 clients store a generic type unless they are given one.</summary>
    static string TypeOf(ObjectInfo info)
        => info.ContentType is "" or "binary/octet-stream" || !S3Headers.CanCarry(info.ContentType)
            ? ContentTypes.Of(info.Key) : info.ContentType;

    async Task<SiteFile?> FindDeployedAsync(DeployedApp app, AppFile index, string path, CancellationToken cancel)
    {
        var files = await (index == app.Manifest.Site?.Index
            ? CachedAsync(index.Sha256, index.Size * IndexGrowth, () => ReadIndexAsync(index, static _ => true), cancel)
            : CachedAsync($"{index.Sha256} assets", Math.Min(index.Size * IndexGrowth, EarlierIndexBytesMax),
                () => ReadIndexAsync(index, SitePaths.IsFingerprinted), cancel));
        return files.GetValueOrDefault(path) is not { } found ? null
            : new SiteFile((ulong)found.Size, found.Sha256, null, ContentTypes.Of(path), async (output, range, token) =>
            {
                using var slot = await EnterAsync(app, range.Length, token);
                await objects.CopyAsync(IAppObjects.Root, await deployed.FindAsync(found, token), range, output, token);
            })
            {
                Cached = async (coding, token) =>
                    found.Size > (coding is null ? CachedFileBytesMax : CompressedFileBytesMax) ? null
                    : await CachedAsync(found.Sha256 + coding, found.Size, () => ReadAsync(app, found, coding), token),
            };
    }

    async Task<Dictionary<string, AppFile>> ReadIndexAsync(AppFile index, Func<string, bool> isWanted)
        => (await deployed.ReadIndexAsync(index, _work.Stopping)).Where(file => isWanted(file.Path))
            .ToDictionary(file => file.Path);

    async Task<byte[]> ReadAsync(DeployedApp app, AppFile file, string? coding)
    {
        using var reading = await EnterAsync(app, (ulong)file.Size, _work.Stopping);
        var content = await deployed.ReadAsync(file, _work.Stopping);
        return coding is null ? content : ContentCoding.Compress(coding, content);
    }

    async Task<SiteFile?> FindObjectAsync(
        DeployedApp app, AccessKeyOwner user, string bucket, string key, CancellationToken cancel)
    {
        using var finding = await EnterAsync(app, 0, cancel);
        try
        {
            return await objects.FindAsync(user, bucket, key, cancel) is not { } info ? null
                : new SiteFile(info.Size, info.ETag, info.Modified, TypeOf(info), async (output, range, token) =>
                {
                    using var slot = await EnterAsync(app, range.Length, token);
                    await objects.CopyAsync(user, info, range, output, token);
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
                entry = _cache.Set(key, _work.RunAsync(() => Task.Run(read)), new MemoryCacheEntryOptions
                {
                    Size = Math.Min(bytes + EntryBytes, CacheBytes / 4),
                    SlidingExpiration = TimeSpan.FromMinutes(10),
                });
            }
            return entry.WaitAsync(cancel);
        }
    }
}

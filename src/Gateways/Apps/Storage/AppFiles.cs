using System.Security.Cryptography;
using System.Text.Json;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Ports;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Apps;

/// <summary>A file that is about to be stored.</summary>
sealed record AppContent(AppFile File, Func<Stream> Open)
{
    public static AppContent Of(string path, byte[] bytes)
        => new(AppFiles.Describe(path, bytes), () => new MemoryStream(bytes, writable: false));
}

/// <summary>The content-addressed files of all apps, in the reserved bucket. Failures are those of
/// <see cref="FilesClient"/>. Thread-safe.</summary>
sealed class AppFiles(FilesClient files, BlockBuffers buffers, TimeProvider time) : IAppFileStore
{
    const string Prefix = AppNames.FilePrefix;

    /// <summary>Concurrent writes share their replication, which is what makes a large site fast.</summary>
    const int ParallelMax = 32;

    readonly BlockWriter _writer = new(files, buffers, time);

    public static string KeyOf(string sha256) => Prefix + sha256;

    public static AppFile Describe(string path, ReadOnlySpan<byte> content)
        => new(path, Convert.ToHexStringLower(SHA256.HashData(content)), content.Length);

    /// <summary>The ETag of the result identifies the upload, not the content.</summary>
    public Task<ObjectInfo> FindAsync(AppFile file, CancellationToken cancel) => FindAsync(file.Sha256, cancel);

    public Task<byte[]> ReadAsync(AppFile file, CancellationToken cancel) => ReadAsync(file.Sha256, cancel);

    /// <summary>Reads a whole file and verifies its hash.</summary>
    public async Task<byte[]> ReadAsync(string sha256, CancellationToken cancel)
    {
        var info = await FindAsync(sha256, cancel);
        var content = new byte[info.Size];
        using var output = new MemoryStream(content);
        await CopyAsync(info, output, cancel);
        return content;
    }

    /// <summary>Writes a file to the output, and then verifies its hash.</summary>
    public async Task CopyAsync(string sha256, Stream output, CancellationToken cancel)
        => await CopyAsync(await FindAsync(sha256, cancel), output, cancel);

    public async Task<AppFile[]> ReadIndexAsync(AppFile index, CancellationToken cancel)
        => JsonSerializer.Deserialize(await ReadAsync(index, cancel), AppJson.Default.AppFileArray)!;

    /// <summary>Stores the files that are missing.</summary>
    public async Task StoreAsync(UploadLease lease, IEnumerable<AppContent> contents, CancellationToken cancel)
    {
        if (lease.Unfinished is { } batch)
            await DeleteAsync(batch, cancel);
        await ForEachAsync(contents.DistinctBy(content => content.File.Sha256), StoreAsync, cancel);
    }

    /// <summary>Stores a file from a client, unless it exists. Call it under the same lease, after the other files.
    /// </summary>
    /// <exception cref="Refusal">The content has another size or hash. Nothing is stored.</exception>
    public async Task ReceiveAsync(AppFile file, Stream content, CancellationToken cancel)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var left = file.Size;
        if (!await ExistsAsync(file, cancel))
            await PutAsync(file, ReadAsync, cancel);
        // A stored file is verified too, so that success proves that the sender has its content.
        var rest = new byte[64 << 10];
        while (await ReadAsync(rest, cancel) > 0)
            continue;

        async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken token)
        {
            var count = await content.ReadAsync(buffer, token);
            hash.AppendData(buffer.Span[..count]);
            left -= count;
            var isValid = count > 0 ? left >= 0
                : left == 0 && Convert.ToHexStringLower(hash.GetCurrentHash()) == file.Sha256;
            return isValid ? count : throw new Refusal(
                Refusal.Invalid, $"{AppPaths.Quote(file.Path)} does not have the size and hash that the build states");
        }
    }

    /// <summary>Without an upload lease, a sweep may delete further ones at any time.</summary>
    public async Task<List<AppFile>> MissingAsync(IEnumerable<AppFile> wanted, CancellationToken cancel)
        => await wanted.ToAsyncEnumerable().Where(async (file, token) => !await ExistsAsync(file, token))
            .ToListAsync(cancel);

    public async Task<List<KeyValuePair<string, string>>> ListAsync(string afterSha256, CancellationToken cancel)
    {
        try
        {
            var page = await files.AskAsync(
                new ListObjects(AppNames.Bucket, Prefix, "", KeyOf(afterSha256), FilesLimits.ListItemsMax), cancel);
            return [.. page.Items.Select(item => KeyValuePair.Create(item.Key[Prefix.Length..], item.ETag))];
        }
        catch (FilesException absent) when (absent.Error is FilesError.NoSuchBucket)
        {
            // The first deploy creates it.
            return [];
        }
    }

    public Task DeleteAsync(DeletionBatch batch, CancellationToken cancel)
        => ForEachAsync(batch.ETags, DeleteAsync, cancel);

    /// <summary>The work must be idempotent. It is retried, so that one of thousands of files does not fail a deploy
    /// when the store is busy for a moment.</summary>
    Task ForEachAsync<T>(IEnumerable<T> items, Func<T, CancellationToken, Task> work, CancellationToken cancel)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = ParallelMax, CancellationToken = cancel };
        return Parallel.ForEachAsync(items, options, async (item, token) =>
        {
            for (var attempt = 1; ; attempt++)
            {
                try
                {
                    await work(item, token);
                    return;
                }
                catch (FilesException failed) when (
                    attempt < 3 && failed.Error is FilesError.Busy or FilesError.NoQuorum or FilesError.ConditionRace)
                {
                    await Task.Delay(TimeSpan.FromSeconds(attempt), time, token);
                }
            }
        });
    }

    async Task CopyAsync(ObjectInfo info, Stream output, CancellationToken cancel)
    {
        using var hash = SHA256.Create();
        await using (var hashing = new CryptoStream(output, hash, CryptoStreamMode.Write, leaveOpen: true))
            await new BlockReader(files).CopyAsync(info, 0, info.Size, hashing, cancel);
        if (KeyOf(Convert.ToHexStringLower(hash.Hash!)) != info.Key)
            throw new FilesException(FilesError.Integrity, $"{AppNames.Bucket}/{info.Key} does not match its hash");
    }

    /// <summary>Content never changes, so the local copy is as good as a quorum read, and needs no majority.</summary>
    async Task<ObjectInfo> FindAsync(string sha256, CancellationToken cancel)
        => await HeadAsync(sha256, isEventual: true, cancel)
            ?? await files.AskAsync(new HeadObject(AppNames.Bucket, KeyOf(sha256)), cancel);

    async Task<ObjectInfo?> HeadAsync(string sha256, bool isEventual, CancellationToken cancel)
    {
        try
        {
            return await files.AskAsync(
                new HeadObject(AppNames.Bucket, KeyOf(sha256)) { IsEventual = isEventual }, cancel);
        }
        catch (FilesException absent) when (absent.Error is FilesError.NoSuchKey or FilesError.NoSuchBucket)
        {
            return null;
        }
    }

    async Task<bool> ExistsAsync(AppFile file, CancellationToken cancel)
        => await HeadAsync(file.Sha256, isEventual: false, cancel) is not null;

    async Task StoreAsync(AppContent content, CancellationToken cancel)
    {
        if (await ExistsAsync(content.File, cancel))
            return;
        await using var stream = content.Open();
        await PutAsync(content.File, stream.ReadAsync, cancel);
    }

    async Task PutAsync(AppFile file, ReadBody read, CancellationToken cancel)
    {
        var begin = new BeginUpload(
            AppNames.Bucket, KeyOf(file.Sha256), "application/octet-stream", FilesLimits.NoNotes);
        // With a random ETag, the delayed deletion of an earlier copy cannot match this one.
        await _writer.PutAsync(begin, read, () => new(RandomNumberGenerator.GetBytes(16)), cancel);
    }

    async Task DeleteAsync(KeyValuePair<string, string> file, CancellationToken cancel)
    {
        try
        {
            await files.AskAsync(new DeleteObject(AppNames.Bucket, KeyOf(file.Key))
            {
                Condition = new() { Match = [file.Value] },
            }, cancel);
        }
        catch (FilesException gone) when (gone.Error is FilesError.NoSuchKey or FilesError.ConditionFailed)
        {
            // Another node has deleted this copy.
        }
    }
}

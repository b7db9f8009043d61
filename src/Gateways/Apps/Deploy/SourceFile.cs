using System.Security.Cryptography;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Encryption;

namespace QuilActors.Gateways.Apps;

/// <summary>A build's source or a Git pack, in a temporary file.</summary>
sealed class SourceFile : IAppArchives, IDisposable
{
    readonly TemporaryFile _content;

    SourceFile(TemporaryFile content, AppFile file) => (_content, File) = (content, file);

    public AppFile File { get; }

    /// <param name="unwritten">The part of the size that the disk does not have yet.</param>
    public static void RequireRoom(long size, long unwritten, Func<long> spareBytes)
    {
        if (size > AppBuildRoutes.SourceBytesMax)
        {
            throw new BadHttpRequestException(
                $"a push or a source may have at most {AppBuildRoutes.SourceBytesMax >> 20} MiB; leave out large "
                + "files, or use `quil app connect`, which fetches no history", StatusCodes.Status413PayloadTooLarge);
        }
        if (unwritten > spareBytes())
            throw new Refusal(Refusal.Unavailable, "the member's disk is too full for this source; see `quil fs df`");
    }

    public static async Task<SourceFile> ReceiveAsync(
        Stream input, string folder, Func<long> spareBytes, CancellationToken cancel)
    {
        var (content, buffer) = (new TemporaryFile(Directory.CreateDirectory(folder).FullName), new byte[64 << 10]);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            while (await input.ReadAtLeastAsync(buffer, buffer.Length, false, cancel) is > 0 and var count)
            {
                RequireRoom(content.Length + count, count, spareBytes);
                hash.AppendData(buffer, 0, count);
                await content.WriteAsync(buffer.AsMemory(0, count), cancel);
            }
            return new(content, new("source.tar.gz", Convert.ToHexStringLower(hash.GetCurrentHash()), content.Length));
        }
        catch
        {
            await content.DisposeAsync();
            throw;
        }
    }

    public Stream Rewind()
    {
        _content.Position = 0;
        return _content;
    }

    public Task ReadAsync(AppFile file, Func<Stream, Task> read, CancellationToken cancel) => read(Rewind());

    public void Dispose() => _content.Dispose();
}

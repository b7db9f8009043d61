using System.Security.Cryptography;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Storage.Encryption;

namespace QuilActors.Gateways.Apps;

/// <summary>A build's source or a Git pack, in a temporary file.</summary>
sealed class SourceFile : IAppArchives, IDisposable
{
    readonly TemporaryFile _content;

    SourceFile(TemporaryFile content, AppFile file) => (_content, File) = (content, file);

    public AppFile File { get; }

    public static BadHttpRequestException TooLarge() => new(
        $"a push or a source may have at most {AppBuildRoutes.SourceBytesMax >> 20} MiB; leave out large files, or "
            + "use `quil app connect`, which fetches no history", StatusCodes.Status413PayloadTooLarge);

    public static Task<SourceFile> ReceiveAsync(HttpRequest request, string folder)
        => request.ContentLength > AppBuildRoutes.SourceBytesMax ? throw TooLarge()
            : ReceiveAsync(request.Body, folder, request.HttpContext.RequestAborted);

    public static async Task<SourceFile> ReceiveAsync(Stream input, string folder, CancellationToken cancel)
    {
        var (content, buffer) = (new TemporaryFile(Directory.CreateDirectory(folder).FullName), new byte[64 << 10]);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        try
        {
            while (await input.ReadAsync(buffer, cancel) is > 0 and var count)
            {
                if (content.Length + count > AppBuildRoutes.SourceBytesMax)
                    throw TooLarge();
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

using System.Buffers.Binary;
using System.Net;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>The client for another machine's <see cref="BlobServer"/>. An unreachable machine fails with
/// <see cref="BlobFault.Io"/>.</summary>
/// <param name="http">Connections to all machines.</param>
/// <param name="machine">The URL of its stream port.</param>
/// <param name="patience">The request timeout, which detects a frozen machine.</param>
sealed class HttpBlobs(HttpMessageInvoker http, Uri machine, TimeSpan patience) : IBlobStore
{
    public async ValueTask PutAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => await AskAsync(HttpMethod.Put, PathOf(hash), static (_, _) => Task.FromResult(true), data);

    public async ValueTask PutOwnAsync(Bytes32 hash, ReadOnlyMemory<byte> data)
        => await AskAsync(
            HttpMethod.Put, $"{PathOf(hash)}?{BlobServer.Own}", static (_, _) => Task.FromResult(true), data);

    public async ValueTask<bool> ContainsAsync(Bytes32 hash)
        => await AskAsync(HttpMethod.Head, PathOf(hash), static (_, _) => Task.FromResult(true));

    public async ValueTask<byte[]?> GetAsync(Bytes32 hash)
        => await BytesAsync(PathOf(hash));

    public async ValueTask<bool> GetAsync(Bytes32 hash, Memory<byte> destination)
        => await AskAsync(HttpMethod.Get, PathOf(hash), async (body, cancel)
            => body.Headers.ContentLength == destination.Length
                && await FillAsync(body, destination, cancel) == destination.Length
                ? true
                : throw new BlobStoreException(BlobFault.Integrity, $"blob {hash} has the wrong length on {machine}"));

    public async ValueTask<int> ReadAsync(Bytes32 hash, long offset, Memory<byte> destination)
        // Offset by one, so that the default 0 means a missing blob.
        => await AskAsync(HttpMethod.Get, $"{PathOf(hash)}?from={offset}&length={destination.Length}",
            async (body, cancel) => await FillAsync(body, destination, cancel) + 1) - 1;

    public async ValueTask DeleteAsync(Bytes32 hash)
        => await AskAsync(HttpMethod.Delete, PathOf(hash), static (_, _) => Task.FromResult(true));

    public async ValueTask<IReadOnlyList<StoredBlob>> ListAsync(byte first)
    {
        var bytes = await BytesAsync($"{BlobServer.Blobs}?first={first}") ?? [];
        var blobs = new StoredBlob[bytes.Length / BlobServer.ListedBytes];
        for (var i = 0; i < blobs.Length; i++)
        {
            var from = bytes.AsSpan(i * BlobServer.ListedBytes);
            blobs[i] = new StoredBlob(new Bytes32(from[..Bytes32.Length]),
                BinaryPrimitives.ReadInt64BigEndian(from[Bytes32.Length..]), TimeSpan.FromMilliseconds(
                    BinaryPrimitives.ReadInt64BigEndian(from[(Bytes32.Length + sizeof(long))..])));
        }
        return blobs;
    }

    public async ValueTask<DiskSpace> SpaceAsync()
    {
        var bytes = await BytesAsync(BlobServer.Space);
        return bytes is { Length: BlobServer.SpaceBytes }
            ? new DiskSpace(BinaryPrimitives.ReadInt64BigEndian(bytes),
                BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(8)),
                BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(16)),
                BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(24)))
            : throw new BlobStoreException(BlobFault.Io, $"{machine} did not report its disk space");
    }

    public async ValueTask KeepNoteAsync(string name, ReadOnlyMemory<byte> note)
        => await AskAsync(HttpMethod.Put, BlobServer.Notes + name, static (_, _) => Task.FromResult(true), note);

    public async ValueTask<byte[]?> NoteAsync(string name) => await BytesAsync(BlobServer.Notes + name);

    static string PathOf(Bytes32 hash) => $"{BlobServer.Blobs}{hash}";

    static async Task<int> FillAsync(HttpContent body, Memory<byte> destination, CancellationToken cancel)
    {
        await using var stream = await body.ReadAsStreamAsync(cancel);
        return await stream.ReadAtLeastAsync(destination, destination.Length, throwOnEndOfStream: false, cancel);
    }

    Task<byte[]?> BytesAsync(string path)
        => AskAsync(HttpMethod.Get, path, static (body, cancel) => body.ReadAsByteArrayAsync(cancel));

    /// <returns>The decoded body; the default value if the blob is missing.</returns>
    async Task<T?> AskAsync<T>(
        HttpMethod method, string path, Func<HttpContent, CancellationToken, Task<T>> read,
        ReadOnlyMemory<byte>? data = null)
    {
        using var late = new CancellationTokenSource(patience);
        using var request = new HttpRequestMessage(method, new Uri(machine, path));
        if (data is { } body)
            request.Content = new ReadOnlyMemoryContent(body);
        try
        {
            using var response = await http.SendAsync(request, late.Token);
            return response.StatusCode switch
            {
                HttpStatusCode.NotFound => default,
                HttpStatusCode.OK or HttpStatusCode.NoContent => await read(response.Content, late.Token),
                var status => throw new BlobStoreException(
                    Enum.GetValues<BlobFault>().FirstOrDefault(
                        fault => BlobServer.StatusOf(fault) == (int)status, BlobFault.Io),
                    $"{machine}: {await response.Content.ReadAsStringAsync(late.Token)}"),
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            var cause = e is OperationCanceledException ? $"no answer in {patience.TotalSeconds:0.#} s" : e.Message;
            throw new BlobStoreException(BlobFault.Io, $"{machine}: {cause}", e);
        }
    }
}

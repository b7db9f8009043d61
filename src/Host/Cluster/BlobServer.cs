using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Numerics;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Cluster;

/// <summary>Serves this machine's blob store over HTTP to the node's other machines; <see cref="HttpBlobs"/> is the
/// client. Bodies are raw blobs, and numbers are big-endian.</summary>
/// <param name="store">The disk.</param>
sealed class BlobServer(IBlobStore store)
{
    /// <summary>The size limit of a blob. File blocks have 1 MiB, VDF checkpoints less than 8 MiB.</summary>
    public const int BytesMax = 16 << 20;

    /// <summary>Hash, length, age in milliseconds.</summary>
    public const int ListedBytes = Bytes32.Length + 2 * sizeof(long);

    public const int SpaceBytes = 4 * sizeof(long);

    /// <summary>Followed by a blob's hash. Without one it lists the blobs whose hash starts with the byte
    /// <c>first</c>.</summary>
    public const string Blobs = "/blobs/";

    /// <summary>The query flag for a blob that the sender has just hashed. TLS protects it, so it is not verified
    /// again.</summary>
    public const string Own = "own";

    /// <summary>Followed by the name of a note, which holds data derived from blobs.</summary>
    public const string Notes = "/notes/";

    public const string Space = "/space";

    /// <summary>Maps a store fault to an HTTP status.</summary>
    public static int StatusOf(BlobFault fault) => fault switch
    {
        BlobFault.DiskFull => StatusCodes.Status507InsufficientStorage,
        BlobFault.Integrity => StatusCodes.Status422UnprocessableEntity,
        _ => StatusCodes.Status500InternalServerError,
    };

    public async Task HandleAsync(HttpContext http)
    {
        try
        {
            var status = await AnswerAsync(http);
            if (!http.Response.HasStarted)
                http.Response.StatusCode = status;
        }
        catch (BlobStoreException e) when (!http.Response.HasStarted)
        {
            http.Response.StatusCode = StatusOf(e.Fault);
            await http.Response.WriteAsync(e.Message, http.RequestAborted);
        }
    }

    async Task<int> AnswerAsync(HttpContext http)
    {
        var path = http.Request.Path.Value ?? "";
        if (path == Space)
            return await TellSpaceAsync(http);
        if (path == Blobs)
            return await ListAsync(http);
        if (path.StartsWith(Notes, StringComparison.Ordinal))
            return await NoteAsync(http, path[Notes.Length..]);
        if (!path.StartsWith(Blobs, StringComparison.Ordinal)
            || !Bytes32.TryParse(path.AsSpan(Blobs.Length), out var hash))
            return StatusCodes.Status400BadRequest;
        switch (http.Request.Method)
        {
            case "PUT" when http.Request.Query.ContainsKey(Own):
                return await TakeAsync(http, data => store.PutOwnAsync(hash, data));
            case "PUT":
                return await TakeAsync(http, data => store.PutAsync(hash, data));
            case "GET":
                return await GetAsync(http, hash);
            case "HEAD":
                return await store.ContainsAsync(hash) ? StatusCodes.Status200OK : StatusCodes.Status404NotFound;
            case "DELETE":
                await store.DeleteAsync(hash);
                return StatusCodes.Status204NoContent;
            default:
                return StatusCodes.Status405MethodNotAllowed;
        }
    }

    async Task<int> NoteAsync(HttpContext http, string name)
    {
        if (name.Length == 0 || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter == '-'))
            return StatusCodes.Status400BadRequest;
        if (http.Request.Method == "PUT")
            return await TakeAsync(http, note => store.KeepNoteAsync(name, note));
        return await store.NoteAsync(name) is { } kept ? await SendAsync(http, kept) : StatusCodes.Status404NotFound;
    }

    static async Task<int> TakeAsync(HttpContext http, Func<ReadOnlyMemory<byte>, ValueTask> take)
    {
        if (http.Request.ContentLength is not (>= 0 and <= BytesMax and var length))
            return StatusCodes.Status413PayloadTooLarge;
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = BytesMax;
        using var buffer = MemoryPool<byte>.Shared.Rent((int)length);
        var data = buffer.Memory[..(int)length];
        await http.Request.Body.ReadExactlyAsync(data, http.RequestAborted);
        await take(data);
        return StatusCodes.Status204NoContent;
    }

    /// <summary>Reads a blob, or with <c>from</c> and <c>length</c> an unverified range of it.</summary>
    async Task<int> GetAsync(HttpContext http, Bytes32 hash)
    {
        if (http.Request.Query.Count == 0)
        {
            return await store.GetAsync(hash) is { } data
                ? await SendAsync(http, data)
                : StatusCodes.Status404NotFound;
        }
        if (!TryRead(http, "from", out long offset) || !TryRead(http, "length", out int length) || length > BytesMax)
            return StatusCodes.Status400BadRequest;
        using var buffer = MemoryPool<byte>.Shared.Rent(length);
        return await store.ReadAsync(hash, offset, buffer.Memory[..length]) is >= 0 and var read
            ? await SendAsync(http, buffer.Memory[..read])
            : StatusCodes.Status404NotFound;
    }

    async Task<int> ListAsync(HttpContext http)
    {
        if (!TryRead(http, "first", out byte first))
            return StatusCodes.Status400BadRequest;
        var blobs = await store.ListAsync(first);
        var bytes = new byte[blobs.Count * ListedBytes];
        for (var i = 0; i < blobs.Count; i++)
        {
            var to = bytes.AsSpan(i * ListedBytes);
            blobs[i].Hash.CopyTo(to);
            BinaryPrimitives.WriteInt64BigEndian(to[Bytes32.Length..], blobs[i].Length);
            BinaryPrimitives.WriteInt64BigEndian(
                to[(Bytes32.Length + sizeof(long))..], (long)blobs[i].Age.TotalMilliseconds);
        }
        return await SendAsync(http, bytes);
    }

    async Task<int> TellSpaceAsync(HttpContext http)
    {
        var space = await store.SpaceAsync();
        var bytes = new byte[SpaceBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, space.Free);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(8), space.Total);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(16), space.Blobs);
        BinaryPrimitives.WriteInt64BigEndian(bytes.AsSpan(24), space.BlobBytes);
        return await SendAsync(http, bytes);
    }

    static bool TryRead<T>(HttpContext http, string name, out T value)
        where T : struct, INumber<T>
    {
        value = default;
        return http.Request.Query[name] is [{ } text]
            && T.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out value);
    }

    static async Task<int> SendAsync(HttpContext http, ReadOnlyMemory<byte> body)
    {
        http.Response.ContentLength = body.Length;
        await http.Response.Body.WriteAsync(body, http.RequestAborted);
        return StatusCodes.Status200OK;
    }
}

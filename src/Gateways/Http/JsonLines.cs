using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using QuilActors.Actors.Ports;

namespace QuilActors.Gateways.Http;

/// <summary>Reads and writes JSON Lines streams: one JSON object per line.</summary>
static class JsonLines
{
    public const string ContentType = "application/x-ndjson";

    /// <summary>Read size. It is large because an incomplete line is scanned again after each read.</summary>
    const int ReadBytes = 1 << 20;

    static readonly byte[] _end = "\n"u8.ToArray();

    /// <summary>Sends the response headers, so that the client sees an open stream before the first line.</summary>
    public static Task BeginAsync(HttpContext http)
    {
        http.Response.ContentType = ContentType;
        http.Response.Headers.CacheControl = "no-store";
        return http.Response.Body.FlushAsync(http.RequestAborted);
    }

    public static async Task WriteAsync(HttpContext http, ReadOnlyMemory<byte> line)
    {
        await http.Response.Body.WriteAsync(line, http.RequestAborted);
        await http.Response.Body.WriteAsync(_end, http.RequestAborted);
    }

    /// <summary>Streams all items as the response.</summary>
    public static async Task AllAsync<T>(HttpContext http, IAsyncEnumerable<T> items, JsonTypeInfo<T> type)
    {
        await BeginAsync(http);
        await foreach (var item in items.WithCancellation(http.RequestAborted))
            await WriteAsync(http, JsonSerializer.SerializeToUtf8Bytes(item, type));
    }

    /// <summary>Parses the request body, which must be buffered: each enumeration rewinds it.</summary>
    /// <exception cref="AdminException">A line is too long, or is not valid JSON of that type.</exception>
    public static async IAsyncEnumerable<T> ReadAsync<T>(
        HttpContext http, JsonTypeInfo<T> type, int lineBytesMax, [EnumeratorCancellation] CancellationToken cancel)
    {
        http.Request.Body.Position = 0;
        var reader = PipeReader.Create(
            http.Request.Body, new StreamPipeReaderOptions(bufferSize: ReadBytes, leaveOpen: true));
        try
        {
            for (var number = 1; ;)
            {
                var read = await reader.ReadAsync(cancel);
                var rest = read.Buffer;
                while (rest.PositionOf((byte)'\n') is { } end)
                {
                    yield return Parse(rest.Slice(0, end), type, number++);
                    rest = rest.Slice(rest.GetPosition(1, end));
                }
                if (rest.Length > lineBytesMax)
                    throw AdminException.BadRequest($"line {number} has more than {lineBytesMax} bytes");
                if (read.IsCompleted)
                {
                    if (!rest.IsEmpty)
                        yield return Parse(rest, type, number);
                    yield break;
                }
                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
        finally
        {
            await reader.CompleteAsync();
        }
    }

    static T Parse<T>(ReadOnlySequence<byte> line, JsonTypeInfo<T> type, int number)
    {
        try
        {
            var json = new Utf8JsonReader(line);
            return JsonSerializer.Deserialize(ref json, type) ?? throw new JsonException();
        }
        catch (JsonException)
        {
            throw AdminException.BadRequest($"line {number} is not a valid {typeof(T).Name}");
        }
    }

    /// <summary>Streams the events after <paramref name="after"/> until the client disconnects. A slow client misses
    /// the oldest ones.</summary>
    public static async Task FollowAsync(
        HttpContext http, EventRing ring, ulong after, Func<ReadOnlyMemory<byte>, bool> fits)
    {
        await BeginAsync(http);
        using var place = ring.Join();
        while (!http.RequestAborted.IsCancellationRequested)
        {
            var (events, lost, changed) = ring.Read(after);
            if (lost)
            {
                after = ring.Oldest - 1;
                continue;
            }
            foreach (var item in events)
            {
                after = item.Id;
                if (fits(item.Data))
                    await WriteAsync(http, item.Data);
            }
            await http.Response.Body.FlushAsync(http.RequestAborted);
            await changed.WaitAsync(http.RequestAborted);
        }
    }
}

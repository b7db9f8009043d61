using System.IO.Pipelines;

namespace QuilActors.Gateways.Http1;

static class StreamPipes
{
    const int ReadBytesMin = 4 << 10;

    /// <summary>One read, without a flush. It waits for data first, so an idle connection holds no buffer.</summary>
    /// <returns>0 at the end of the stream.</returns>
    public static async ValueTask<int> ReadIntoAsync(this Stream stream, PipeWriter pipe, CancellationToken cancel)
    {
        _ = await stream.ReadAsync(Memory<byte>.Empty, cancel);
        var count = await stream.ReadAsync(pipe.GetMemory(ReadBytesMin), cancel);
        pipe.Advance(count);
        return count;
    }
}

using QuilActors.Sandbox.Volumes;

namespace QuilActors.Sandbox.Tests;

public sealed class SpareBuffersTests
{
    [Fact]
    public void A_released_buffer_is_replaced()
    {
        var first = SpareBuffers.ChunkOf(this);
        Assert.Same(first, SpareBuffers.ChunkOf(this));

        SpareBuffers.ReleaseAll();

        Assert.NotSame(first, SpareBuffers.ChunkOf(this));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public void A_release_at_any_step_loses_no_record(int period)
    {
        var (queue, codec, random) = (new RecordQueue(() => new MemoryStream()), new RecordChunk(), new Random(1));
        var (zeros, data, steps) = (new byte[1 << 20], new byte[1 << 20], 0);
        // The second batch reuses buffers, and spills.
        foreach (var count in (int[])[9, 22])
        {
            List<byte> written = [], read = [];
            for (var inode = 0; inode < count; inode++)
            {
                random.NextBytes(data);
                var alone = new RecordWriter();
                alone.Bytes(inode, 0, zeros, data);
                written.AddRange(alone.Written);
                queue.Next().Bytes(inode, 0, zeros, Step(data));
            }
            while (queue.Bytes > 0)
                read.AddRange(Step(codec.Decode(Step(codec.Encode(Step(queue.Dequeue())).Span).ToArray())));
            Assert.True(written.SequenceEqual(read));
        }

        ReadOnlySpan<byte> Step(ReadOnlySpan<byte> held)
        {
            if (++steps % period == 0)
                SpareBuffers.ReleaseAll();
            return held;
        }
    }
}

using QuilActors.Host.Net;

namespace QuilActors.Host.Tests.Net;

public class ConnectionBuffersTests
{
    [Fact]
    public void A_buffer_that_one_thread_returned_twice_is_lent_once_to_another()
    {
        using var pool = new ConnectionBuffers();
        var first = pool.Rent(pool.MaxBufferSize);
        var memory = first.Memory;
        var thread = new Thread(() =>
        {
            first.Dispose();
            first.Dispose();
        });
        thread.Start();
        thread.Join();
        using var second = pool.Rent(pool.MaxBufferSize);
        using var third = pool.Rent(pool.MaxBufferSize);
        Assert.True(second.Memory.Equals(memory));
        Assert.False(third.Memory.Equals(memory));
        Assert.Throws<ObjectDisposedException>(() => first.Memory);
    }
}

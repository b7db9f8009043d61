using System.Threading.Channels;

namespace QuilActors.Storage.Graphs;

/// <summary>An asynchronous FIFO semaphore.</summary>
sealed class FifoSemaphore(int places = 1)
{
    readonly Channel<bool> _taken = Channel.CreateBounded<bool>(places);

    /// <returns>To be disposed once.</returns>
    public async Task<IDisposable> EnterAsync(CancellationToken cancel)
    {
        await _taken.Writer.WriteAsync(true, cancel);
        return new Place(_taken.Reader);
    }

    sealed class Place(ChannelReader<bool> taken) : IDisposable
    {
        public void Dispose() => taken.TryRead(out _);
    }
}

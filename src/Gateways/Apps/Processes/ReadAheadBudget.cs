namespace QuilActors.Gateways.Apps;

/// <summary>Bounds what all of a node's <see cref="GatedStream"/>s hold for slow clients. Once it is used up, each
/// stream holds only one read. Thread-safe.</summary>
sealed class ReadAheadBudget(long bytesMax)
{
    long _bytes;

    bool HasRoom => Volatile.Read(ref _bytes) < bytesMax;

    /// <summary>The bytes of one stream, until it is disposed.</summary>
    public sealed class Share(ReadAheadBudget budget) : IDisposable
    {
        readonly Lock _gate = new();
        TaskCompletionSource? _emptied;
        bool _isDisposed;

        public int Bytes { get; private set; }

        /// <summary>Completes when the stream may read more.</summary>
        public Task WaitAsync(CancellationToken cancel)
        {
            lock (_gate)
            {
                return Bytes == 0 || budget.HasRoom ? Task.CompletedTask
                    : (_emptied = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancel);
            }
        }

        public void Add(int bytes)
        {
            lock (_gate)
            {
                if (_isDisposed)
                    return;
                Interlocked.Add(ref budget._bytes, bytes);
                if ((Bytes += bytes) == 0)
                    _emptied?.TrySetResult();
            }
        }

        public void Dispose()
        {
            lock (_gate)
            {
                Add(-Bytes);
                _isDisposed = true;
            }
        }
    }
}

using System.Buffers;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Net;

/// <summary>Tells when all that was lent has come back for the first time.</summary>
sealed class LentBuffers : MemoryPool<byte>
{
    readonly Lock _gate = new();
    TaskCompletionSource _allBack = new(TaskCreationOptions.RunContinuationsAsynchronously);
    int _lent;

    /// <summary>Ends when none is lent, now or later.</summary>
    public Task AllBack
    {
        get
        {
            lock (_gate)
            {
                _allBack = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                if (_lent == 0)
                    _allBack.SetResult();
                return _allBack.Task.WaitAsync(Hang.Limit);
            }
        }
    }

    public override int MaxBufferSize => Shared.MaxBufferSize;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
    {
        lock (_gate)
            _lent++;
        return new Lent(this, Shared.Rent(minBufferSize));
    }

    protected override void Dispose(bool disposing)
    {
    }

    sealed class Lent(LentBuffers pool, IMemoryOwner<byte> buffer) : IMemoryOwner<byte>
    {
        public Memory<byte> Memory => buffer.Memory;

        public void Dispose()
        {
            buffer.Dispose();
            lock (pool._gate)
            {
                if (--pool._lent == 0)
                    pool._allBack.TrySetResult();
            }
        }
    }
}

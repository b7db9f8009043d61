using System.Buffers;

namespace QuilActors.Host.Net;

/// <summary>The send and receive buffers of peer connections. The runtime's shared pool would keep one of each size for
/// every thread that has served a connection, which comes to 9 MiB on a busy member.</summary>
sealed class ConnectionBuffers : MemoryPool<byte>
{
    /// <summary>The most buffers of one size that are pooled.</summary>
    const int PooledMax = 32;

    const int BytesMax = 256 << 10;

    public static readonly ConnectionBuffers Instance = new();

    readonly ArrayPool<byte> _arrays = ArrayPool<byte>.Create(BytesMax, PooledMax);

    public override int MaxBufferSize => BytesMax;

    public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
        => new Owner(_arrays, _arrays.Rent(minBufferSize < 0 ? BytesMax : minBufferSize));

    protected override void Dispose(bool disposing)
    {
        // The arrays are left to the garbage collector.
    }

    sealed class Owner(ArrayPool<byte> arrays, byte[] array) : IMemoryOwner<byte>
    {
        byte[]? _array = array;

        public Memory<byte> Memory => _array ?? throw new ObjectDisposedException(nameof(Owner));

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _array, null) is { } rented)
                arrays.Return(rented);
        }
    }
}

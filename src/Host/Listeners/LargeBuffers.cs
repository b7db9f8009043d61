using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace QuilActors.Host.Listeners;

/// <summary>The memory pool for ports that carry large bodies. With its default pool Kestrel would read them 4 KiB at a
/// time. An idle connection holds no buffer.</summary>
sealed class LargeBuffers : IMemoryPoolFactory<byte>
{
    public MemoryPool<byte> Create(MemoryPoolOptions? options = null) => new Pool();

    sealed class Pool : MemoryPool<byte>
    {
        public override int MaxBufferSize => 64 << 10;

        public override IMemoryOwner<byte> Rent(int minBufferSize = -1)
            => Shared.Rent(Math.Max(minBufferSize, MaxBufferSize));

        protected override void Dispose(bool disposing)
        {
            // The memory is the shared pool's.
        }
    }
}

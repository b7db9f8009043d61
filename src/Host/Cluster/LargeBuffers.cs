using System.Buffers;
using Microsoft.AspNetCore.Connections;

namespace QuilActors.Host.Cluster;

/// <summary>The memory pool for the stream port, where most bodies are 1 MiB blocks. With its default pool Kestrel
/// would read them 4 KiB at a time.</summary>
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

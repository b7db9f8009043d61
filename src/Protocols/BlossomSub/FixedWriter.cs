using System.Buffers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.BlossomSub;

/// <summary>A buffer writer of a known exact size, which avoids growth and a final copy.</summary>
sealed class FixedWriter(int bytes) : IBufferWriter<byte>
{
    readonly byte[] _buffer = GC.AllocateUninitializedArray<byte>(bytes);
    int _written;

    public void Advance(int count) => _written += count;

    public Memory<byte> GetMemory(int sizeHint = 0) => _buffer.AsMemory(_written);

    public Span<byte> GetSpan(int sizeHint = 0) => _buffer.AsSpan(_written);

    /// <summary>Returns the array. It must be full, or it would expose uninitialised memory.</summary>
    public byte[] Finish()
    {
        Invariant.Require(_written == _buffer.Length, "the size was counted right");
        return _buffer;
    }
}

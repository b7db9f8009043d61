using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace QuilActors.Protocols.Wire;

/// <summary>A pooled, reference-counted buffer for one file block. Allocating each block separately would increase
/// garbage collection and memory use.</summary>
/// <remarks><see cref="Take"/> returns one reference. Call <see cref="Share"/> before each further reader starts, and
/// <see cref="GiveBack"/> once per reference. If a reader may still be active, as after a timeout, do not give it back;
/// the garbage collector then frees the buffer. A returned buffer is cleared of plaintext.</remarks>
sealed class LentBytes
{
    /// <summary>A block of 1 MiB, its tag, and the rest of its message.</summary>
    public const int Length = (1 << 20) + (8 << 10);

    /// <summary>A buffer begins at a page, so that direct I/O needs no copy, unless the garbage collector moves it.
    /// </summary>
    internal const int Alignment = 4096;

    /// <summary>The most idle buffers in the pool.</summary>
    const int IdleMax = 48;

    static readonly IdleBuffers Idle = new();

    readonly int _start;
    byte[]? _bytes;
    int _readers = 1;
    bool _isEncrypted;

    LentBytes(byte[] bytes)
        => (_bytes, _start) = (bytes, (int)(-Marshal.UnsafeAddrOfPinnedArrayElement(bytes, 0) & (Alignment - 1)));

    /// <summary>Bytes that were lent since the process began.</summary>
    public static long Total => Interlocked.Read(ref Idle.Lent) * Length;

    /// <summary>The whole buffer; its initial content is undefined.</summary>
    public Memory<byte> Memory
    {
        get
        {
            Invariant.Require(_bytes is not null, "a buffer is not read after it was returned");
            return _bytes.AsMemory(_start, Length);
        }
    }

    public static LentBytes Take()
    {
        Interlocked.Increment(ref Idle.Lent);
        return new LentBytes(
            Idle.Bytes.TryPop(out var bytes) ? bytes : GC.AllocateUninitializedArray<byte>(Length + Alignment));
    }

    /// <summary>Releases the idle buffers to the garbage collector.</summary>
    public static void Forget() => Idle.Bytes.Clear();

    /// <summary>Adds a reference.</summary>
    public void Share()
        => Invariant.Require(Interlocked.Increment(ref _readers) > 1, "a buffer is not shared after it was returned");

    /// <summary>Says that the buffer holds only ciphertext from now on, so it need not be cleared.</summary>
    internal void MarkEncrypted() => _isEncrypted = true;

    /// <summary>Releases a reference. The last one returns the buffer to the pool.</summary>
    public void GiveBack()
    {
        var left = Interlocked.Decrement(ref _readers);
        Invariant.Require(left >= 0, "each reference to a buffer is released once");
        if (left > 0)
            return;
        var bytes = _bytes!;
        _bytes = null;
        if (!_isEncrypted)
            Array.Clear(bytes);
        if (Idle.Bytes.Count < IdleMax)
            Idle.Bytes.Push(bytes);
    }

    /// <summary>The idle buffers. They hold no plaintext, so all nodes of a process can share them.</summary>
    sealed class IdleBuffers
    {
        public readonly ConcurrentStack<byte[]> Bytes = new();
        public long Lent;
    }
}

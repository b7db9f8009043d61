using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using QuilActors.Crypto.Sodium;

namespace QuilActors.Protocols.Comms.Mix;

/// <summary>A deterministic pseudorandom generator (ChaCha20) with a 32-byte seed.</summary>
/// <param name="lane">Streams of one seed and different lanes are independent.</param>
sealed class SeedStream(ReadOnlyMemory<byte> seed, int lane = 0)
{
    public const int SeedBytes = ChaCha20.KeyBytes;

    ulong _nonce = (ulong)lane << 32;

    public byte[] Seed()
    {
        var next = new byte[SeedBytes];
        ChaCha20.Fill(seed.Span, _nonce++, next);
        return next;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public ulong[] Elements(int count)
    {
        var elements = GC.AllocateUninitializedArray<ulong>(count);
        do
        {
            ChaCha20.Fill(seed.Span, _nonce++, MemoryMarshal.AsBytes(elements.AsSpan()));
            for (var i = 0; i < elements.Length; i++)
                elements[i] &= F61.P;
        }
        while (elements.AsSpan().Contains(F61.P));
        return elements;
    }
}

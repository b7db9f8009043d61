using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;
using Block = System.Runtime.Intrinsics.Vector128<byte>;
using Library = System.Security.Cryptography;

namespace QuilActors.Crypto.Oblivious;

/// <summary>AES-128 as a pseudorandom generator and as a block hash. It uses AES-NI, eight blocks at a time, or else
/// the platform's library. Numbers in blocks are little-endian.</summary>
sealed unsafe class Aes128
{
    public const int BlockBytes = 16;

    const int Rounds = 10;

    readonly Block[] _keys = new Block[Rounds + 1];
    readonly bool _usesInstructions;

    public Aes128(ReadOnlySpan<byte> key)
        : this(key, Aes.IsSupported)
    {
    }

    internal Aes128(ReadOnlySpan<byte> key, bool usesInstructions)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(key.Length, BlockBytes);
        (_keys[0], _usesInstructions) = (Vector128.Create(key), usesInstructions);
        ReadOnlySpan<uint> constants = [1, 2, 4, 8, 16, 32, 64, 128, 0x1b, 0x36];
        for (var round = 0; usesInstructions && round < Rounds; round++)
        {
            var words = _keys[round];
            var last = Sse2.Shuffle(Aes.KeygenAssist(words, 0).AsUInt32(), 0xff) ^ Vector128.Create(constants[round]);
            words ^= Sse2.ShiftLeftLogical128BitLane(words, 4);
            _keys[round + 1] = words ^ Sse2.ShiftLeftLogical128BitLane(words, 8) ^ last.AsByte();
        }
    }

    /// <summary>A mode of operation: supplies each input block and consumes each output block.</summary>
    interface IMode
    {
        Block Next(nint index);

        void Put(nint index, Block encrypted);
    }

    /// <summary>Fills whole blocks with AES(first), AES(first + 1) and so on.</summary>
    public void Stream<T>(ulong first, Span<T> output)
        where T : unmanaged
    {
        var bytes = MemoryMarshal.AsBytes(output);
        ArgumentOutOfRangeException.ThrowIfNotEqual(bytes.Length % BlockBytes, 0);
        fixed (byte* to = bytes)
            Run(new Counting(Vector128.CreateScalar(first), (Block*)to), bytes.Length / BlockBytes);
    }

    /// <summary>A tweakable correlation-robust hash: output[j] = AES(AES(x) ^ (first + j)) ^ AES(x) for x = input[j] ^
    /// offset. Outputs look independent even if inputs differ by one secret. It may run in place.</summary>
    public void Hash(ulong first, ReadOnlySpan<UInt128> input, UInt128 offset, Span<UInt128> output)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(output.Length, input.Length);
        fixed (UInt128* from = input, to = output)
        {
            Run(new Offsetting((Block*)from, Unsafe.BitCast<UInt128, Block>(offset), (Block*)to), input.Length);
            Run(new Tweaking(Vector128.CreateScalar(first), (Block*)to), input.Length);
        }
    }

    void Run<TMode>(TMode mode, int count)
        where TMode : struct, IMode
    {
        if (_usesInstructions)
        {
            fixed (Block* keys = _keys)
                RunInstructions(keys, mode, count);
            return;
        }
        var blocks = new Block[count];
        for (var i = 0; i < count; i++)
            blocks[i] = mode.Next(i);
        using var cipher = Library.Aes.Create();
        cipher.SetKey(MemoryMarshal.AsBytes(_keys.AsSpan(0, 1)));
        var bytes = MemoryMarshal.AsBytes(blocks.AsSpan());
        cipher.EncryptEcb(bytes, bytes, Library.PaddingMode.None);
        for (var i = 0; i < count; i++)
            mode.Put(i, blocks[i]);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    static void RunInstructions<TMode>(Block* keys, TMode start, int count)
        where TMode : struct, IMode
    {
        // A local copy lives in registers.
        var mode = start;
        nint i = 0;
        for (; i + 8 <= count; i += 8)
        {
            var key = keys[0];
            Block a = mode.Next(i) ^ key, b = mode.Next(i + 1) ^ key, c = mode.Next(i + 2) ^ key,
                d = mode.Next(i + 3) ^ key, e = mode.Next(i + 4) ^ key, f = mode.Next(i + 5) ^ key,
                g = mode.Next(i + 6) ^ key, h = mode.Next(i + 7) ^ key;
            for (nint round = 1; round < Rounds; round++)
            {
                key = keys[round];
                a = Aes.Encrypt(a, key);
                b = Aes.Encrypt(b, key);
                c = Aes.Encrypt(c, key);
                d = Aes.Encrypt(d, key);
                e = Aes.Encrypt(e, key);
                f = Aes.Encrypt(f, key);
                g = Aes.Encrypt(g, key);
                h = Aes.Encrypt(h, key);
            }
            key = keys[Rounds];
            mode.Put(i, Aes.EncryptLast(a, key));
            mode.Put(i + 1, Aes.EncryptLast(b, key));
            mode.Put(i + 2, Aes.EncryptLast(c, key));
            mode.Put(i + 3, Aes.EncryptLast(d, key));
            mode.Put(i + 4, Aes.EncryptLast(e, key));
            mode.Put(i + 5, Aes.EncryptLast(f, key));
            mode.Put(i + 6, Aes.EncryptLast(g, key));
            mode.Put(i + 7, Aes.EncryptLast(h, key));
        }
        for (; i < count; i++)
        {
            var block = mode.Next(i) ^ keys[0];
            for (var round = 1; round < Rounds; round++)
                block = Aes.Encrypt(block, keys[round]);
            mode.Put(i, Aes.EncryptLast(block, keys[Rounds]));
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    static Block Count(ref Vector128<ulong> counter)
    {
        var before = counter;
        counter += Vector128.Create(1ul, 0);
        return before.AsByte();
    }

    struct Counting(Vector128<ulong> counter, Block* to) : IMode
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Block Next(nint index) => Count(ref counter);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Put(nint index, Block encrypted) => to[index] = encrypted;
    }

    readonly struct Offsetting(Block* from, Block offset, Block* to) : IMode
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Block Next(nint index) => from[index] ^ offset;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public void Put(nint index, Block encrypted) => to[index] = encrypted;
    }

    struct Tweaking(Vector128<ulong> counter, Block* blocks) : IMode
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public Block Next(nint index) => blocks[index] ^ Count(ref counter);

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly void Put(nint index, Block encrypted) => blocks[index] ^= encrypted;
    }
}

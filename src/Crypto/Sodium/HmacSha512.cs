using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace QuilActors.Crypto.Sodium;

/// <summary>HMAC-SHA-512 with a precomputed key state. A ratchet step needs two MACs under one key, and processing the
/// key is half the work of each.</summary>
ref partial struct HmacSha512 : IDisposable
{
    public const int SumBytes = 64;

    State _keyed;

    public HmacSha512(scoped ReadOnlySpan<byte> key)
    {
        SodiumNative.Require();
        // libsodium rejects a null key. Keys are zero-padded, so one zero byte is equivalent.
        key = key.IsEmpty ? "\0"u8 : key;
        _ = Init(_keyed, key, (nuint)key.Length);
    }

    /// <summary>Fills <paramref name="sum"/> with the leading bytes of the MAC.</summary>
    public readonly void Sum(scoped ReadOnlySpan<byte> message, scoped Span<byte> sum)
    {
        var state = _keyed;
        Span<byte> whole = stackalloc byte[SumBytes];
        _ = Update(state, message, (ulong)message.Length);
        _ = Final(state, whole);
        whole[..sum.Length].CopyTo(sum);
        CryptographicOperations.ZeroMemory(whole);
    }

    public void Dispose() => CryptographicOperations.ZeroMemory(MemoryMarshal.AsBytes((Span<ulong>)_keyed));

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_auth_hmacsha512_init")]
    private static partial int Init(Span<ulong> state, ReadOnlySpan<byte> key, nuint keyBytes);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_auth_hmacsha512_update")]
    private static partial int Update(Span<ulong> state, ReadOnlySpan<byte> message, ulong messageBytes);

    [LibraryImport(SodiumNative.Library, EntryPoint = "crypto_auth_hmacsha512_final")]
    private static partial int Final(Span<ulong> state, Span<byte> sum);

    /// <summary>Two states of SHA-512, of 208 bytes each.</summary>
    [InlineArray(52)]
    struct State
    {
        ulong _word;
    }
}

using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace QuilActors.Crypto.Hashing;

/// <summary>A fast SHA-256 for short inputs. On Linux, .NET spends four fifths of such a call on OpenSSL's contexts and
/// error queue, so this calls OpenSSL's low-level functions if they are available.</summary>
static unsafe class ShortSha256
{
    /// <summary>Longer inputs would block the garbage collector, and gain little.</summary>
    const int BytesMax = 2048;

    /// <summary>More than the 112 of a SHA256_CTX.</summary>
    const int StateBytes = 128;

    static readonly nint Library = NativeLibrary.TryLoad("libcrypto.so.3", out var library) ? library : 0;

    static readonly delegate* unmanaged[SuppressGCTransition]<void*, int> Begin
        = (delegate* unmanaged[SuppressGCTransition]<void*, int>)Export("SHA256_Init");

    static readonly delegate* unmanaged[SuppressGCTransition]<void*, void*, nuint, int> Add
        = (delegate* unmanaged[SuppressGCTransition]<void*, void*, nuint, int>)Export("SHA256_Update");

    static readonly delegate* unmanaged[SuppressGCTransition]<void*, void*, int> End
        = (delegate* unmanaged[SuppressGCTransition]<void*, void*, int>)Export("SHA256_Final");

    /// <summary>Hashes the concatenation of two parts.</summary>
    /// <param name="digest">32 bytes.</param>
    [SkipLocalsInit]
    public static void Hash(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, Span<byte> digest)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(digest.Length, SHA256.HashSizeInBytes);
        if (Begin is null || Add is null || End is null || (long)first.Length + second.Length > BytesMax)
        {
            HashByPlatform(first, second, digest);
            return;
        }
        var state = stackalloc ulong[StateBytes / sizeof(ulong)];
        fixed (byte* one = first, other = second, to = digest)
        {
            if ((Begin(state) & Add(state, one, (nuint)first.Length) & Add(state, other, (nuint)second.Length)
                & End(to, state)) != 1)
                throw new CryptographicException("SHA-256 failed");
        }
    }

    internal static void HashByPlatform(ReadOnlySpan<byte> first, ReadOnlySpan<byte> second, Span<byte> digest)
    {
        if ((long)first.Length + second.Length <= BytesMax)
        {
            // Copying the parts is cheaper than creating an IncrementalHash.
            Span<byte> joined = stackalloc byte[first.Length + second.Length];
            first.CopyTo(joined);
            second.CopyTo(joined[first.Length..]);
            SHA256.HashData(joined, digest);
            return;
        }
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(first);
        hash.AppendData(second);
        hash.GetHashAndReset(digest);
    }

    static nint Export(string name)
        => Library != 0 && NativeLibrary.TryGetExport(Library, name, out var address) ? address : 0;
}

using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace QuilActors.Crypto.Hashing;

/// <summary>SHA-256 of a few blocks. On Linux .NET's call spends four fifths of its time on OpenSSL's contexts and list
/// of errors, so the same library is called without them where it has the functions for that.</summary>
public static unsafe class ShortSha256
{
    /// <summary>Longer ones would hold up the collector of garbage, and gain little.</summary>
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

    /// <summary>Of two parts, one behind the other.</summary>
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
            // An object that takes the parts costs more than their copy.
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

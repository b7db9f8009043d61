using System.Buffers;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Fs;

/// <summary>Compares files with objects by computing their ETags: the MD5 of the content, or for a multipart upload the
/// MD5 of its parts' MD5s and their number. Thread-safe.</summary>
sealed class LocalETags(FileHashes hashes)
{
    const int BufferBytes = 128 << 10;

    public static bool IsMultipart(string etag) => etag.Contains('-');

    /// <summary>Does not read the file, so false means unknown.</summary>
    public bool IsKnownEqual(TreeEntry file, string etag) => hashes.Find(Named(file, etag)) is { } hash
        && Matches(hash, etag);

    /// <param name="partSizes">Null unless the ETag is that of a multipart upload.</param>
    public bool IsEqual(TreeEntry file, string etag, IReadOnlyList<ulong>? partSizes, CancellationToken cancel)
        => Matches(hashes.Of(Named(file, etag), _ => Compute(file, partSizes, cancel)), etag);

    /// <summary>Another multipart upload may have other parts.</summary>
    static TreeEntry Named(TreeEntry file, string etag)
        => IsMultipart(etag) ? file with { Path = $"/{etag}/{file.Path}" } : file;

    static bool Matches(Bytes32 hash, string etag)
        => etag.Split('-')[0] == Convert.ToHexStringLower(hash.ToArray(), 0, MD5.HashSizeInBytes);

    static Bytes32 Compute(TreeEntry file, IReadOnlyList<ulong>? partSizes, CancellationToken cancel)
    {
        using var content = file.Open();
        using var buffer = MemoryPool<byte>.Shared.Rent(BufferBytes);
        var md5 = partSizes is null ? Next(ulong.MaxValue) : MD5.HashData([.. partSizes.SelectMany(Next)]);
        return new([.. md5, .. new byte[Bytes32.Length - md5.Length]]);

        byte[] Next(ulong left)
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
            while (content.Read(buffer.Memory.Span[..(int)Math.Min(left, BufferBytes)]) is > 0 and var count)
            {
                cancel.ThrowIfCancellationRequested();
                hash.AppendData(buffer.Memory.Span[..count]);
                left -= (ulong)count;
            }
            return hash.GetHashAndReset();
        }
    }
}

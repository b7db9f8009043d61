using System.Diagnostics;
using System.IO.Hashing;
using System.Security.Cryptography;

namespace QuilActors.Gateways.SigV4;

/// <summary>The digests that a client may announce for a body, by the header or trailer that carries them in base64.
/// </summary>
static class BodyDigests
{
    public const string Prefix = "x-amz-checksum-";

    /// <summary>x-amz-checksum-crc32 and the others of S3.</summary>
    public static readonly IReadOnlyList<string> Names =
    [
        "x-amz-checksum-crc32", "x-amz-checksum-crc32c", "x-amz-checksum-crc64nvme", "x-amz-checksum-sha1",
        "x-amz-checksum-sha256", "x-amz-checksum-sha512", "x-amz-checksum-md5", "x-amz-checksum-xxhash64",
        "x-amz-checksum-xxhash3", "x-amz-checksum-xxhash128",
    ];

    /// <summary>The checksums that can be combined from those of parts (<see cref="CrcJoin"/>).</summary>
    public static readonly IReadOnlyList<string> Joinable = [.. Names.Take(3)];

    public static int BytesOf(string name)
    {
        using var digest = Create(name);
        return digest.Finish().Length;
    }

    /// <param name="name">One of <see cref="Names"/>.</param>
    internal static IBodyDigest Create(string name) => name switch
    {
        "x-amz-checksum-crc32" => new SumDigest(new Crc32(), lowestFirst: true),
        "x-amz-checksum-crc32c" => new SumDigest(new Crc32(Crc32ParameterSet.Crc32C), lowestFirst: true),
        "x-amz-checksum-crc64nvme" => new SumDigest(new Crc64(Crc64ParameterSet.Nvme), lowestFirst: true),
        "x-amz-checksum-sha1" => new HashDigest(HashAlgorithmName.SHA1),
        "x-amz-checksum-sha256" => new HashDigest(HashAlgorithmName.SHA256),
        "x-amz-checksum-sha512" => new HashDigest(HashAlgorithmName.SHA512),
        "x-amz-checksum-md5" => new HashDigest(HashAlgorithmName.MD5),
        "x-amz-checksum-xxhash64" => new SumDigest(new XxHash64(), lowestFirst: false),
        "x-amz-checksum-xxhash3" => new SumDigest(new XxHash3(), lowestFirst: false),
        "x-amz-checksum-xxhash128" => new SumDigest(new XxHash128(), lowestFirst: false),
        _ => throw new UnreachableException(name),
    };
}

/// <summary>An incremental digest.</summary>
interface IBodyDigest : IDisposable
{
    void Append(ReadOnlySpan<byte> data);

    byte[] Finish();
}

/// <param name="sum">What is computed.</param>
/// <param name="lowestFirst">The library's output is little-endian; S3 uses big-endian.</param>
sealed class SumDigest(NonCryptographicHashAlgorithm sum, bool lowestFirst) : IBodyDigest
{
    public void Append(ReadOnlySpan<byte> data) => sum.Append(data);

    public byte[] Finish() => lowestFirst ? [.. sum.GetCurrentHash().Reverse()] : sum.GetCurrentHash();

    public void Dispose()
    {
    }
}

sealed class HashDigest(HashAlgorithmName name) : IBodyDigest
{
    readonly IncrementalHash _hash = IncrementalHash.CreateHash(name);

    public void Append(ReadOnlySpan<byte> data) => _hash.AppendData(data);

    public byte[] Finish() => _hash.GetHashAndReset();

    public void Dispose() => _hash.Dispose();
}

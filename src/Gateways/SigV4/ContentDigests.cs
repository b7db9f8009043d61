using System.Security.Cryptography;

namespace QuilActors.Gateways.SigV4;

/// <summary>Computes MD5 and S3 checksums incrementally.</summary>
/// <param name="names">Of <see cref="BodyDigests.Names"/>.</param>
sealed class ContentDigests(IEnumerable<string> names) : IDisposable
{
    readonly IncrementalHash _md5 = IncrementalHash.CreateHash(HashAlgorithmName.MD5);
    readonly Dictionary<string, IBodyDigest> _checksums = names.Distinct()
        .ToDictionary(name => name, BodyDigests.Create);

    /// <summary>16 bytes, once finished.</summary>
    public byte[] Md5 { get; private set; } = [];

    /// <summary>In base64 by name, once finished.</summary>
    public IReadOnlyDictionary<string, string> Checksums { get; private set; } = new Dictionary<string, string>();

    public void Append(ReadOnlySpan<byte> data)
    {
        _md5.AppendData(data);
        foreach (var checksum in _checksums.Values)
            checksum.Append(data);
    }

    /// <summary>Finalises the digests.</summary>
    public void Finish()
    {
        Md5 = _md5.GetHashAndReset();
        Checksums = _checksums.ToDictionary(pair => pair.Key, pair => Convert.ToBase64String(pair.Value.Finish()));
    }

    public void Dispose()
    {
        _md5.Dispose();
        foreach (var checksum in _checksums.Values)
            checksum.Dispose();
    }
}

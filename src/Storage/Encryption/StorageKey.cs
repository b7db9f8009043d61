using System.Security.Cryptography;
using QuilActors.Protocols.Comms;

namespace QuilActors.Storage.Encryption;

/// <summary>The keys under which one node stores data. They derive from its node key and not from the cluster key, so
/// a stolen member cannot read the disks of the others, and a rotation rewrites nothing.</summary>
sealed class StorageKey(ReadOnlySpan<byte> nodeSeed)
{
    readonly byte[] _records = Kdf.Derive(nodeSeed, [], "qa/at-rest/records/v1\0"u8);
    readonly byte[] _files = Kdf.Derive(nodeSeed, [], "qa/at-rest/files/v1\0"u8);

    /// <summary>For the pages of the query index.</summary>
    public byte[] IndexKey { get; } = Kdf.Derive(nodeSeed, [], "qa/at-rest/index/v1\0"u8);

    /// <summary>Identifies the key without revealing it.</summary>
    public byte[] Fingerprint { get; } = Kdf.Derive(nodeSeed, [], "qa/at-rest/fingerprint/v1\0"u8);

    public byte[] Encrypt(ReadOnlySpan<byte> record, ReadOnlySpan<byte> associated)
        => Seal.Wrap(_records, record, associated, RandomNumberGenerator.GetBytes);

    /// <summary>Null if the record is damaged, or has another key or other associated data.</summary>
    public byte[]? Decrypt(ReadOnlySpan<byte> record, ReadOnlySpan<byte> associated)
        => Seal.Unwrap(_records, record, associated);

    /// <param name="salt">Random for each file.</param>
    public FileCipher ForFile(ReadOnlySpan<byte> salt) => new(Kdf.Mac(_files, salt));
}

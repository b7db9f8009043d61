using System.Security.Cryptography;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Files.Objects;

namespace QuilActors.Actors.Files;

/// <summary>The data key of an SSE-KMS or SSE-C object. It is never stored: every request that reads or writes a
/// block supplies it.</summary>
[Secret]
sealed class DataKey(byte[] bytes)
{
    /// <summary>No digest of the plaintext may be stored, because it would confirm a guess of the content.</summary>
    internal bool HidesDigests { get; init; }

    internal byte[] ETagOf(byte[] md5) => HMACSHA256.HashData(bytes.AsSpan(), [.. "qa/os/etag/v1"u8, .. md5])[..16];

    internal byte[] JoinedWith(byte[] objectKey) => ObjectKey.Joined(objectKey, bytes);
}

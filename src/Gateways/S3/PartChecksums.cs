using QuilActors.Actors.Files;
using QuilActors.Gateways.SigV4;

namespace QuilActors.Gateways.S3;

/// <summary>The checksums of one part as the upload keeps them: <c>crc32:DUoRhQ==</c> and so on, with spaces between.
/// </summary>
static class PartChecksums
{
    public static string Write(IReadOnlyDictionary<string, string> checksums)
        => string.Join(' ', checksums.Select(pair => $"{pair.Key[BodyDigests.Prefix.Length..]}:{pair.Value}"));

    /// <param name="part">The stored part.</param>
    /// <param name="name">One of <see cref="BodyDigests.Names"/>.</param>
    public static string? Find(PartInfo part, string name)
    {
        var prefix = name[BodyDigests.Prefix.Length..] + ":";
        return part.Checksum.Split(' ').FirstOrDefault(item => item.StartsWith(prefix, StringComparison.Ordinal))
            ?[prefix.Length..];
    }

    /// <summary>Combines part checksums into the object's checksum.</summary>
    /// <param name="wanted">The algorithm and checksum type.</param>
    /// <param name="parts">Checksum and size of each, in order.</param>
    public static string Join(ObjectChecksum wanted, IReadOnlyList<(byte[] Checksum, ulong Size)> parts)
    {
        if (wanted.IsWhole)
            return Convert.ToBase64String(CrcJoin.Join(wanted.Name, parts));
        using var digest = BodyDigests.Create(wanted.Name);
        foreach (var (checksum, _) in parts)
            digest.Append(checksum);
        return $"{Convert.ToBase64String(digest.Finish())}-{parts.Count}";
    }
}

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The keys of databases' objects in <see cref="AppNames.Bucket"/>: db/ID/KIND/SEQUENCE/TOKEN-NONCE/INDEX.
/// No two uploads share a key, and a key tells which rows can refer to it.</summary>
static class DatabaseObjects
{
    public const string Prefix = "db/";

    /// <summary>The kinds. A segment is filed under its last sequence.</summary>
    public const string Batch = "batch", Segment = "segment", Snapshot = "snapshot";

    /// <summary>The snapshots of tools, whose keys have no sequence.</summary>
    public const string Import = "import";

    public static string PrefixOf(long id) => $"{Prefix}{TableTransaction.Sorted(id)}/";

    public static bool IsOf(long id, string key) => key.StartsWith(PrefixOf(id), StringComparison.Ordinal);

    public static string Upload(long id, string kind, long sequence, long token, ReadOnlySpan<byte> nonce)
        => Upload(id, kind, sequence, token, Convert.ToHexStringLower(nonce));

    public static string Upload(long id, string kind, long sequence, long token, string nonce)
        => $"{PrefixOf(id)}{kind}/{TableTransaction.Sorted(sequence)}/{TableTransaction.Sorted(token)}-{nonce}/";
}

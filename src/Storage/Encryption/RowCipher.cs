using System.Text;
using QuilActors.Protocols.Comms;

namespace QuilActors.Storage.Encryption;

/// <summary>Encrypts the payloads of events and snapshots. The manifest of each row says whether it is encrypted, so a
/// journal stays readable at any point of a conversion.</summary>
/// <param name="Key">Null if the node's key is not at hand.</param>
/// <param name="IsOn">Whether new rows are encrypted.</param>
sealed record RowCipher(StorageKey? Key, bool IsOn)
{
    public const string Prefix = "encrypted.1:";

    /// <summary>Marks a row that <see cref="Rejects"/> applies to.</summary>
    const string RejectedPrefix = "rejected:";

    public static readonly RowCipher None = new(null, IsOn: false);

    /// <summary>No row is left from before encryption was turned on.</summary>
    public bool IsComplete { get; init; }

    public static bool IsRejected(string manifest) => manifest.StartsWith(RejectedPrefix, StringComparison.Ordinal);

    /// <summary>Decrypts a row that comes from the database. A rejected one loses its payload, and fails when it is
    /// decoded.</summary>
    public (string Manifest, byte[] Payload) Read(string manifest, byte[] payload)
        => Rejects(manifest) ? (RejectedPrefix + manifest, []) : Decrypt(manifest, payload);

    public static bool IsEncrypted(string manifest) => manifest.StartsWith(Prefix, StringComparison.Ordinal);

    public string StoredManifest(string manifest) => Encrypts(manifest) ? Prefix + manifest : manifest;

    public (string Manifest, byte[] Payload) Encrypt(string manifest, byte[] payload) => Encrypts(manifest)
        ? (Prefix + manifest, Key!.Encrypt(payload, Encoding.UTF8.GetBytes(manifest)))
        : (manifest, payload);

    /// <summary>A row that does not decrypt is returned as it is, and fails when it is decoded.</summary>
    public (string Manifest, byte[] Payload) Decrypt(string manifest, byte[] payload)
        => IsEncrypted(manifest) && manifest[Prefix.Length..] is var inner
            && Key?.Decrypt(payload, Encoding.UTF8.GetBytes(inner)) is { } plain ? (inner, plain) : (manifest, payload);

    // The manifests "qa." belong to the public chain and to the audit log. That and chats have their own encryption.
    public bool Encrypts(string manifest) => IsOn && !IsEncrypted(manifest)
        && !manifest.StartsWith("qa.", StringComparison.Ordinal) && manifest != EncryptedEvent.Manifest;

    /// <summary>The node would have encrypted this row, so someone else wrote it.</summary>
    bool Rejects(string storedManifest) => IsComplete && Encrypts(storedManifest);
}

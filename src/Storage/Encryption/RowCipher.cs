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

    public static readonly RowCipher None = new(null, IsOn: false);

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
        && !manifest.StartsWith("qa.", StringComparison.Ordinal) && manifest != SealedEvent.Manifest;
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>A ciphertext of a symmetric key: u8 1, key id, u32 version of the key, nonce, AES-256-GCM with its tag.
/// Head and encryption context are authenticated with it. Format 2 has a random salt before the nonce, from which each
/// ciphertext gets a key of its own, so the key has no limit of uses.</summary>
static class KeyBlob
{
    const byte Plain = 1, Salted = 2;
    const int IdEnd = 17, HeadBytes = 21, SaltBytes = 16, NonceBytes = 12, TagBytes = 16;

    public static (string Id, long Version) KeyOf(byte[] blob)
        => blob is [Plain or Salted, ..] && blob.Length > CipherAt(blob[0]) + TagBytes
        ? (new Guid(blob.AsSpan(1..IdEnd), bigEndian: true).ToString(),
            BinaryPrimitives.ReadUInt32BigEndian(blob.AsSpan(IdEnd)))
        : throw KeyWork.NoCiphertext();

    /// <param name="isSalted">It needs level 9.</param>
    public static byte[] Seal(
        KeyMaterial key, byte[] plain, Dictionary<string, string> context, Entropy entropy, bool isSalted)
    {
        var format = isSalted ? Salted : Plain;
        var at = CipherAt(format);
        byte[] blob =
        [
            format, .. Guid.Parse(key.Id).ToByteArray(bigEndian: true), .. Fields.Join(w => w.U32((uint)key.Version)),
            .. entropy(at - HeadBytes), .. new byte[plain.Length + TagBytes],
        ];
        using var aes = CipherOf(key, blob);
        aes.Encrypt(blob.AsSpan((at - NonceBytes)..at), plain, blob.AsSpan(at..^TagBytes), blob.AsSpan(^TagBytes),
            Bound(blob, context));
        return blob;
    }

    public static byte[] Open(KeyMaterial key, byte[] blob, Dictionary<string, string> context)
    {
        var at = CipherAt(blob[0]);
        var plain = new byte[blob.Length - at - TagBytes];
        using var aes = CipherOf(key, blob);
        try
        {
            aes.Decrypt(blob.AsSpan((at - NonceBytes)..at), blob.AsSpan(at..^TagBytes), blob.AsSpan(^TagBytes),
                plain, Bound(blob, context));
            return plain;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw KeyWork.NoCiphertext();
        }
    }

    static int CipherAt(byte format) => HeadBytes + (format == Salted ? SaltBytes : 0) + NonceBytes;

    static AesGcm CipherOf(KeyMaterial key, byte[] blob) => new(blob[0] != Salted ? key.Material
        : HMACSHA256.HashData(key.Material, (byte[])[.. "qa/kms/key/v2"u8, .. blob.AsSpan(HeadBytes, SaltBytes)]),
        TagBytes);

    static byte[] Bound(byte[] blob, Dictionary<string, string> context) => Fields.Join(writer =>
    {
        writer.Raw("qa/kms/ctx/v1"u8);
        writer.Raw(blob.AsSpan(0, HeadBytes));
        foreach (var (name, value) in context.OrderBy(pair => pair.Key, Utf8Order.Instance))
        {
            writer.Text(name);
            writer.Text(value);
        }
    });
}

using System.Buffers.Binary;
using System.Security.Cryptography;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Os;
using QuilActors.Protocols.Os.Keys;

namespace QuilActors.Protocols.Services.Keys;

/// <summary>A ciphertext of a symmetric key: u8 1, key id, u32 version of the key, nonce, AES-256-GCM with its tag.
/// Head and encryption context are authenticated with it.</summary>
static class KeyBlob
{
    const byte Format = 1;
    const int IdEnd = 17, HeadBytes = 21, NonceBytes = 12, TagBytes = 16, CipherAt = HeadBytes + NonceBytes;

    public static (string Id, long Version) KeyOf(byte[] blob) => blob.Length > CipherAt + TagBytes && blob[0] == Format
        ? (new Guid(blob.AsSpan(1..IdEnd), bigEndian: true).ToString(),
            BinaryPrimitives.ReadUInt32BigEndian(blob.AsSpan(IdEnd)))
        : throw KeyWork.NoCiphertext();

    public static byte[] Seal(KeyMaterial key, byte[] plain, Dictionary<string, string> context, Entropy entropy)
    {
        byte[] blob =
        [
            Format, .. Guid.Parse(key.Id).ToByteArray(bigEndian: true), .. Fields.Join(w => w.U32((uint)key.Version)),
            .. entropy(NonceBytes), .. new byte[plain.Length + TagBytes],
        ];
        using var aes = new AesGcm(key.Material, TagBytes);
        aes.Encrypt(blob.AsSpan(HeadBytes..CipherAt), plain, blob.AsSpan(CipherAt..^TagBytes), blob.AsSpan(^TagBytes),
            Bound(blob, context));
        return blob;
    }

    public static byte[] Open(KeyMaterial key, byte[] blob, Dictionary<string, string> context)
    {
        var plain = new byte[blob.Length - CipherAt - TagBytes];
        using var aes = new AesGcm(key.Material, TagBytes);
        try
        {
            aes.Decrypt(blob.AsSpan(HeadBytes..CipherAt), blob.AsSpan(CipherAt..^TagBytes), blob.AsSpan(^TagBytes),
                plain, Bound(blob, context));
            return plain;
        }
        catch (AuthenticationTagMismatchException)
        {
            throw KeyWork.NoCiphertext();
        }
    }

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

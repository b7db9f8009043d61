using System.Buffers;
using System.Text;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Stripes;

/// <summary>Encrypts the files of scheduled backups with XChaCha20-Poly1305, under a key derived from the cluster key
/// of one epoch. A file is a version, a head with its length, and a body. Each box is bound to the file's name, and
/// only authenticated bytes are parsed. This composition is experimental.</summary>
sealed class BackupCipher(KeyRing ring, uint epoch)
{
    const byte Version = 1;
    const int PreambleBytes = sizeof(byte) + sizeof(uint);

    readonly byte[] _key = Kdf.Derive(ring.KeyOf(epoch).Span, [], "qa/backup/v1\0"u8);

    /// <summary>How much of a pack <see cref="DecryptContents"/> needs.</summary>
    public static int HeadBytesOf(PackEntry pack) => PreambleBytes + Seal.WrapBytes + PackContents.SizeOf(pack.Count);

    /// <summary>The <see cref="SealedKeys"/> in a claim or a manifest.</summary>
    public static ReadOnlySpan<byte> KeysIn(ReadOnlySpan<byte> file) => Split(file, out _);

    /// <returns>Null unless a key of this ring wrote it.</returns>
    public static PackManifest? DecryptManifest(KeyRing keys, BackupRunId run, ReadOnlySpan<byte> file)
    {
        Split(file, out var body);
        for (var tried = 0u; tried <= keys.Epoch; tried++)
        {
            if (new BackupCipher(keys, tried).Unwrap(body, run.Manifest) is not { } packed)
                continue;
            var manifest = Fields.Split(Unpack(packed), PackManifest.Read);
            return manifest with { Header = manifest.Header with { KeyEpoch = tried } };
        }
        return null;
    }

    public byte[] EncryptClaim(Entropy random) => Join(SealedKeys.BoxOf(ring, random), []);

    public byte[] EncryptManifest(BackupRunId run, PackManifest manifest, Entropy random) => Join(
        SealedKeys.BoxOf(ring, random), Wrap(Packing.Pack(Fields.Join(manifest.Write), []), run.Manifest, random));

    /// <param name="hasBlocks">Blocks are ciphertext already, so they are not compressed.</param>
    public byte[] EncryptPack(string name, bool hasBlocks, IReadOnlyList<PackItem> items, Entropy random)
    {
        var contents = new PackContents(hasBlocks, [.. items.Select(static item => (item.Digest, item.Data.Length))]);
        var data = new ArrayBufferWriter<byte>(items.Sum(static item => item.Data.Length) + 1);
        foreach (var item in items)
            data.Write(item.Data.Span);
        return Join(Wrap(Fields.Join(contents.Write), HeadOf(name), random),
            Wrap(hasBlocks ? data.WrittenSpan : Packing.Pack(data.WrittenSpan, []), name, random));
    }

    /// <returns>Null if the pack's head is damaged.</returns>
    public PackContents? DecryptContents(string name, ReadOnlySpan<byte> file)
        => Unwrap(Split(file, out _), HeadOf(name)) is { } plain ? Fields.Split(plain, PackContents.Read) : null;

    /// <returns>Null if the pack is damaged.</returns>
    public List<PackItem>? DecryptPack(string name, ReadOnlySpan<byte> file)
    {
        Split(file, out var body);
        if (DecryptContents(name, file) is not { } contents || Unwrap(body, name) is not { } plain)
            return null;
        var (rest, items) = ((contents.HasBlocks ? plain : Unpack(plain)).AsMemory(), new List<PackItem>());
        foreach (var (digest, bytes) in contents.Items)
        {
            items.Add(new(digest, rest[..bytes]));
            rest = rest[bytes..];
        }
        return items;
    }

    static string HeadOf(string name) => $"{name} head";

    static byte[] Join(byte[] head, byte[] body) => [Version, .. Fields.Join(writer => writer.Bytes(head)), .. body];

    /// <returns>The head. Both parts are empty if the file is malformed.</returns>
    static ReadOnlySpan<byte> Split(ReadOnlySpan<byte> file, out ReadOnlySpan<byte> body)
    {
        var reader = new CanonicalReader(file);
        reader.Version(Version);
        var length = reader.Bytes(int.MaxValue).Length;
        body = reader.Failed ? [] : file[(PreambleBytes + length)..];
        return reader.Failed ? [] : file.Slice(PreambleBytes, length);
    }

    static byte[] Unpack(byte[] packed) => Packing.TryUnpack(packed, [], int.MaxValue, out var plain) ? plain
        : throw new InvalidDataException("a file of the backup cannot be decompressed");

    byte[] Wrap(ReadOnlySpan<byte> plain, string place, Entropy random)
        => Seal.Wrap(_key, plain, Encoding.UTF8.GetBytes(place), random);

    byte[]? Unwrap(ReadOnlySpan<byte> box, string place) => Seal.Unwrap(_key, box, Encoding.UTF8.GetBytes(place));
}

using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Comms.Identities;

/// <summary>A passphrase-encrypted identity as text that can be mailed or printed: the format name, the address, then
/// in base64 a <see cref="PassphraseBox"/> and a checksum that distinguishes damage from a wrong passphrase.</summary>
sealed class IdentityBackup
{
    const string Family = "quilactors-identity/";
    const string Format = Family + "1";
    const int ChecksumBytes = 4;
    const int LineChars = 64;

    readonly byte[] _box;

    IdentityBackup(IdentityAddress address, byte[] box) => (Address, _box) = (address, box);

    public IdentityAddress Address { get; }

    public static IdentityBackup Of(HeldIdentity identity, string passphrase, Entropy entropy)
    {
        var plain = Fields.Join(identity.Write);
        var box = PassphraseBox.Close(passphrase, plain, PlaceOf(identity.Address), entropy);
        CryptographicOperations.ZeroMemory(plain);
        return new IdentityBackup(identity.Address, box);
    }

    /// <summary>Lines may be broken and indented in any way.</summary>
    public static bool TryParse(
        string text, [NotNullWhen(true)] out IdentityBackup? backup, [NotNullWhen(false)] out string? fault)
    {
        backup = null;
        var words = text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
        if (words is not [Format, ..])
        {
            fault = words.Length > 0 && words[0].StartsWith(Family, StringComparison.Ordinal)
                ? $"it was written by a newer version; this version reads {Format}"
                : $"it does not begin with {Format}";
            return false;
        }
        if (!IdentityAddress.TryParse(words.ElementAtOrDefault(1) ?? "", out var address, out fault))
            return false;
        var letters = string.Concat(words[2..]);
        var bytes = Base64.IsValid(letters) ? Convert.FromBase64String(letters) : [];
        if (bytes.Length < ChecksumBytes
            || !bytes.AsSpan().EndsWith(ChecksumOf(address, bytes.AsSpan(..^ChecksumBytes))))
        {
            fault = "it is damaged: characters are changed or missing";
            return false;
        }
        backup = new IdentityBackup(address, bytes[..^ChecksumBytes]);
        return true;
    }

    /// <summary>Null unless it decrypts and all its secrets belong to <see cref="Address"/>.</summary>
    public HeldIdentity? Open(string passphrase)
    {
        var plain = PassphraseBox.Open(passphrase, _box, PlaceOf(Address));
        var isRead = Canonical.TryRead<HeldIdentity>(plain, out var identity) && identity.Address == Address;
        CryptographicOperations.ZeroMemory(plain);
        return isRead ? identity : null;
    }

    public override string ToString()
    {
        var lines = Convert.ToBase64String([.. _box, .. ChecksumOf(Address, _box)]).Chunk(LineChars);
        return $"{Format}\n{Address}\n{string.Join('\n', lines.Select(static line => new string(line)))}\n";
    }

    static byte[] PlaceOf(IdentityAddress address) => [.. "qa/backup/v1\0"u8, .. address.Hash.ToArray()];

    static byte[] ChecksumOf(IdentityAddress address, ReadOnlySpan<byte> box)
        => Kdf.Hash(PlaceOf(address), box).ToArray()[..ChecksumBytes];
}

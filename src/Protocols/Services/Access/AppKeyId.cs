using System.Buffers.Binary;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The access key of one version of an app. Nothing is stored for it: the id holds both numbers, big-endian,
/// and a MAC, and the secret is another MAC of them.</summary>
sealed record AppKeyId(long Serial, int Version)
{
    const string Prefix = "APQA", IdPurpose = "app access key", SecretPurpose = "app secret key";
    const int NumberBytes = sizeof(long) + sizeof(int), MacBytes = 8, SecretBytes = 25, Chars = 36;

    /// <summary>Null unless this network issued the id.</summary>
    public static AppKeyId? Decode(Account account, string id)
        => id.Length == Chars && id.StartsWith(Prefix, StringComparison.Ordinal) && !id.Any(char.IsLower)
            && Base32.TryDecode(id[Prefix.Length..].ToLowerInvariant(), out var bytes)
            && account.HasValidMac(IdPurpose, bytes, MacBytes)
            ? new(BinaryPrimitives.ReadInt64BigEndian(bytes),
                BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(sizeof(long))))
            : null;

    public string Encode(Account account)
        => Prefix + Base32.Encode(account.WithMac(IdPurpose, Numbers(), MacBytes)).ToUpperInvariant();

    public string SecretIn(Account account)
        => Base32.Encode(account.WithMac(SecretPurpose, Numbers(), SecretBytes).AsSpan(NumberBytes));

    byte[] Numbers()
    {
        var bytes = new byte[NumberBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Serial);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(long)), Version);
        return bytes;
    }
}

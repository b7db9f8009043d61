using System.Buffers.Binary;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The access key of one version of an app. Nothing is stored for it: the id holds both numbers, big-endian,
/// and a MAC, and the secret is another MAC of them.</summary>
/// <param name="Epoch">The key epoch of both MACs.</param>
sealed record AppKeyId(long Serial, int Version, uint Epoch = 0)
{
    const string Prefix = "APQA", IdPurpose = "app access key", SecretPurpose = "app secret key";
    const int NumberBytes = sizeof(long) + sizeof(int), MacBytes = 8, SecretBytes = 25, Chars = 36;

    /// <summary>Null unless this network issued the id.</summary>
    public static AppKeyId? Decode(Account account, string id)
    {
        if (id.Length != Chars || !id.StartsWith(Prefix, StringComparison.Ordinal) || id.Any(char.IsLower)
            || !Base32.TryDecode(id[Prefix.Length..].ToLowerInvariant(), out var bytes))
            return null;
        for (uint epoch = 0; epoch <= account.Keys.Current.Epoch; epoch++)
        {
            if (account.InEpoch(epoch).HasValidMac(IdPurpose, bytes, MacBytes))
            {
                return new(BinaryPrimitives.ReadInt64BigEndian(bytes),
                    BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(sizeof(long))), epoch);
            }
        }
        return null;
    }

    /// <summary>A thief can derive the keys of earlier epochs. They stay valid only inside the sandboxes, so that a
    /// rotation need not restart the apps.</summary>
    public static bool IsSuperseded(Account account, string id)
        => account.Keys.Current.Epoch is > 0 and var newest && Decode(account, id)?.Epoch < newest;

    public string Encode(Account account)
        => Prefix + Base32.Encode(account.InEpoch(Epoch).WithMac(IdPurpose, Numbers(), MacBytes)).ToUpperInvariant();

    public string SecretIn(Account account)
        => Base32.Encode(account.InEpoch(Epoch).WithMac(SecretPurpose, Numbers(), SecretBytes).AsSpan(NumberBytes));

    byte[] Numbers()
    {
        var bytes = new byte[NumberBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Serial);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(long)), Version);
        return bytes;
    }
}

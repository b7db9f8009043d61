using System.Buffers.Binary;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The access key of one version of an app. Nothing is stored for it: the id holds both numbers, big-endian,
/// and a MAC, and the secret is another MAC of them.</summary>
/// <param name="Epoch">The key epoch of both MACs.</param>
sealed record AppKeyId(long Serial, int Version, uint Epoch = 0)
{
    const string Prefix = "APQA", HostPrefix = "APQH";
    const string IdPurpose = "app access key", SecretPurpose = "app secret key";
    const int NumberBytes = sizeof(long) + sizeof(int), MacBytes = 8, SecretBytes = 25, Chars = 36;
    const int HostBytes = 10, HostChars = 52;

    /// <summary>For the key that a host has, the start of that host's public key in hexadecimal. The id holds it after
    /// the numbers, and the secret depends on the whole public key.</summary>
    public string? Host { get; init; }

    /// <summary>Null unless this network issued the id.</summary>
    public static AppKeyId? Decode(Account account, string id)
    {
        var (prefix, chars) = id.Length == HostChars ? (HostPrefix, HostChars) : (Prefix, Chars);
        if (id.Length != chars || !id.StartsWith(prefix, StringComparison.Ordinal) || id.Any(char.IsLower)
            || !Base32.TryDecode(id[Prefix.Length..].ToLowerInvariant(), out var bytes))
            return null;
        for (uint epoch = 0; epoch <= account.Keys.Current.Epoch; epoch++)
        {
            if (account.InEpoch(epoch).HasValidMac(IdPurpose, bytes, MacBytes))
            {
                return new(BinaryPrimitives.ReadInt64BigEndian(bytes),
                    BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(sizeof(long))), epoch)
                {
                    Host = prefix == HostPrefix ? Convert.ToHexStringLower(bytes.AsSpan(NumberBytes, HostBytes)) : null,
                };
            }
        }
        return null;
    }

    /// <summary>A thief can derive the keys of earlier epochs. They stay valid only inside the sandboxes, so that a
    /// rotation need not restart the apps.</summary>
    public static bool IsSuperseded(Account account, string id)
        => account.Keys.Current.Epoch is > 0 and var newest && Decode(account, id)?.Epoch < newest;

    /// <summary>Whether this network issued the id for that host.</summary>
    public static bool IsOfHost(Account account, string id, Bytes32 host)
        => Decode(account, id) is { } key && key == key.For(host);

    public AppKeyId For(Bytes32? host) => this with { Host = host?.ToString()[..(2 * HostBytes)] };

    public string Encode(Account account) => (Host is null ? Prefix : HostPrefix) + Base32.Encode(account.InEpoch(Epoch)
        .WithMac(IdPurpose, [.. Numbers(), .. Convert.FromHexString(Host ?? "")], MacBytes)).ToUpperInvariant();

    /// <param name="host">The public key that <see cref="Host"/> begins.</param>
    public string SecretIn(Account account, Bytes32? host = null) => Base32.Encode(account.InEpoch(Epoch)
        .WithMac(SecretPurpose, [.. Numbers(), .. host?.ToArray() ?? []], SecretBytes).AsSpan(^SecretBytes));

    byte[] Numbers()
    {
        var bytes = new byte[NumberBytes];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Serial);
        BinaryPrimitives.WriteInt32BigEndian(bytes.AsSpan(sizeof(long)), Version);
        return bytes;
    }
}

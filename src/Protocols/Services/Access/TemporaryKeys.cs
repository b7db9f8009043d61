using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The credentials of role sessions. Nothing is stored for a session: its access key id holds the role's
/// serial, the expiry and the session name. The secret and the token are MACs of that id under the role's secret.
/// </summary>
static class TemporaryKeys
{
    const string IdPrefix = "ASQA", IdPurpose = "temporary access key";
    const int IdCharsMax = 128, ExpiryAt = 4, SessionAt = 8, MacBytes = 5;

    public static bool IsId(string id) => id.StartsWith(IdPrefix, StringComparison.Ordinal);

    public static bool WasIssued(Account account, string id) => Decode(account, id) is not null;

    /// <summary>The Credentials of AssumeRole.</summary>
    public static JsonObject Issue(TableTransaction tx, RoleRow role, string session, long seconds)
    {
        var expires = (tx.Now / 1_000) + seconds;
        byte[] content = [.. new byte[SessionAt], .. Encoding.ASCII.GetBytes(session)];
        BinaryPrimitives.WriteUInt32BigEndian(content, checked((uint)role.Serial));
        BinaryPrimitives.WriteUInt32BigEndian(content.AsSpan(ExpiryAt), checked((uint)expires));
        var id = IdPrefix + Base32.Encode(tx.Account.WithMac(IdPurpose, content, MacBytes)).ToUpperInvariant();
        return new()
        {
            ["AccessKeyId"] = id,
            ["SecretAccessKey"] = Derive(role, "secret", id),
            ["SessionToken"] = Derive(role, "token", id),
            ["Expiration"] = Labels.Time(expires * 1_000),
        };
    }

    /// <summary>Empty once the key has expired or its role is deleted.</summary>
    public static JsonObject FindSigner(TableTransaction tx, string id)
    {
        if (Decode(tx.Account, id) is not { } content
            || Roles.Table.Find(tx, BinaryPrimitives.ReadUInt32BigEndian(content)) is not { } role)
            return [];
        var left = (BinaryPrimitives.ReadUInt32BigEndian(content.AsSpan(ExpiryAt)) * 1_000L) - tx.Now;
        return left <= 0 ? [] : Signer.Write(
            Principals.Of(tx, role, Encoding.ASCII.GetString(content.AsSpan(SessionAt))), Derive(role, "secret", id),
            Derive(role, "token", id), left);
    }

    static byte[]? Decode(Account account, string id) => IsId(id) && id.Length <= IdCharsMax && !id.Any(char.IsLower)
        && Base32.TryDecode(id[IdPrefix.Length..].ToLowerInvariant(), out var bytes)
        && bytes.Length > SessionAt + MacBytes && account.HasValidMac(IdPurpose, bytes, MacBytes)
            ? bytes[..^MacBytes] : null;

    static string Derive(RoleRow role, string purpose, string id)
        => Base32.Encode(Kdf.Mac(role.Secret, Encoding.ASCII.GetBytes($"{purpose} {id}"), 25));
}

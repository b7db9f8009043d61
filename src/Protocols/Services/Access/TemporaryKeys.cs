using System.Buffers.Binary;
using System.Text;
using System.Text.Json.Nodes;
using QuilActors.Protocols.Comms;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <summary>The credentials of role sessions. Nothing is stored for a session: the secret and the token are MACs of
/// its <see cref="TemporaryKeyId"/> under the role's secret. Those that stem from the root key end with it.</summary>
static class TemporaryKeys
{
    public static bool IsId(string id) => id.StartsWith(TemporaryKeyId.Prefix, StringComparison.Ordinal);

    public static bool WasIssued(Account account, string id) => TemporaryKeyId.Decode(account, id) is not null;

    /// <summary>Distinguishes a root key from its replacement. It is never 0.</summary>
    public static uint FingerprintOf(string rootSecret) => Math.Max(1, BinaryPrimitives.ReadUInt32BigEndian(
        Kdf.Mac(Encoding.UTF8.GetBytes(rootSecret), "qa/os/root-key/v1"u8, sizeof(uint))));

    /// <summary>The Credentials of AssumeRole.</summary>
    public static JsonObject Issue(TableTransaction tx, RoleRow role, string session, long seconds)
    {
        var key = new TemporaryKeyId(role.Serial, ((tx.Now / 1_000) + seconds) * 1_000, session)
        {
            Issued = tx.Now,
            RootKey = RootKeyOfCaller(tx),
        };
        var id = key.Encode(tx.Account);
        return new()
        {
            ["AccessKeyId"] = id,
            ["SecretAccessKey"] = Derive(role, "secret", id),
            ["SessionToken"] = Derive(role, "token", id),
            ["Expiration"] = Labels.Time(key.Expires),
        };
    }

    /// <summary>Empty once the key has expired, its role is deleted or its root key is replaced.</summary>
    public static JsonObject FindSigner(TableTransaction tx, string id)
    {
        if (TemporaryKeyId.Decode(tx.Account, id) is not { } key || Roles.Table.Find(tx, key.Role) is not { } role
            || key.Expires <= tx.Now || IsReplaced(tx, key.RootKey ?? role.RootKey ?? 0))
            return [];
        var signer = AccessKeyOwner.Write(Principals.Of(tx, role, key.Session), Derive(role, "secret", id),
            Derive(role, "token", id), key.Expires - tx.Now);
        (signer[nameof(AccessKeyOwner.Issued)], signer[nameof(AccessKeyOwner.RootKey)]) = (key.Issued, key.RootKey);
        return signer.Tidy();
    }

    static bool IsReplaced(TableTransaction tx, uint rootKey)
        => rootKey != 0 && tx.RootKey != 0 && rootKey != tx.RootKey;

    /// <summary>A session of unknown origin counts as one of the root key.</summary>
    static uint RootKeyOfCaller(TableTransaction tx)
    {
        var rootKey = tx.Context?.RootKey
            ?? (tx.User == Call.Root || Principal.RoleOf(tx.User) is not null ? tx.RootKey : 0);
        return !IsReplaced(tx, rootKey) ? rootKey : throw new Refusal(Refusal.Denied,
            "the leader has another root key; give all nodes the same keys/access.json, and restart them");
    }

    static string Derive(RoleRow role, string purpose, string id)
        => Base32.Encode(Kdf.Mac(role.Secret, Encoding.ASCII.GetBytes($"{purpose} {id}"), 25));
}

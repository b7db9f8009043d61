namespace QuilActors.Protocols.Services.Access;

/// <summary>Stores users and their access keys. Where a method takes the name of a caller, that may also be a session
/// of a role.</summary>
static class Users
{
    public const string KeyPrefix = "access-key/", GetVersion = "GetAccessVersion";
    public const string Active = "Active", Inactive = "Inactive";

    const string VersionKey = "access-version";

    public static IamTable<UserRow> Table { get; } = new("User", "AIDA", 64, 10_000)
    {
        Prefix = "user/",
        HasTombstones = true,
    };

    public static IamTable<UserGroupRow> Groups { get; } = new("Group", "AGPA", 128, 1_000) { IsIndexed = true };

    /// <summary>By its name or its ARN.</summary>
    public static UserRow? Find(TableTransaction tx, string user) => Table.Find(tx, user) ?? Table.FindByArn(tx, user);

    public static IEnumerable<UserGroupRow> GroupsOf(TableTransaction tx, UserRow user)
        => (user.Groups ?? []).Select(serial => Groups.Find(tx, serial)!);

    /// <summary>Increases with every change in IAM. Open connections are reauthorised only then.</summary>
    public static long Version(TableTransaction tx) => tx.Get<long>(VersionKey);

    public static void RaiseVersion(TableTransaction tx) => tx.Put(VersionKey, Version(tx) + 1);

    /// <summary>The <see cref="IamRow.Serial"/> of the caller; 0 for the root key.</summary>
    public static long CallerSerial(TableTransaction tx) => SerialOf(tx, tx.User) ?? 0;

    /// <summary>False once the user or role is deleted, even if another one has the name now.</summary>
    public static bool Exists(TableTransaction tx, string caller, long serial)
        => caller == Call.Root || SerialOf(tx, caller) == serial;

    public static UserRow New(TableTransaction tx, string name)
    {
        var (id, serial) = Table.Allocate(tx);
        return new UserRow(name, id, tx.Now, [], [], serial, Table.TakeTombstone(tx, name));
    }

    /// <summary>Replaces the policies of an app's user, and creates the user if necessary.</summary>
    public static void SaveManaged(TableTransaction tx, string name, Dictionary<string, string> policies)
    {
        var user = Find(tx, name) ?? New(tx, name);
        if (!user.IsManaged || !user.Policies.SequenceEqual(policies))
            Table.Save(tx, WithoutKeys(tx, user) with { Policies = policies, IsManaged = true });
    }

    public static void DeleteManaged(TableTransaction tx, string name)
    {
        if (Find(tx, name) is { } user)
            Table.Remove(tx, WithoutKeys(tx, user));
    }

    public static AccessKeyRow? FindKey(TableTransaction tx, string id) => tx.Get<AccessKeyRow>(KeyPrefix + id);

    public static void SaveKey(TableTransaction tx, AccessKeyRow key)
    {
        tx.Put(KeyPrefix + key.Id, key);
        RaiseVersion(tx);
        tx.Mirror(Resources.AccessKey, key.Id,
            new() { ["osx:accessKeyId"] = key.Id, ["osx:userName"] = key.User, ["osx:state"] = key.Status });
    }

    public static void RemoveKey(TableTransaction tx, string id)
    {
        tx.Remove(KeyPrefix + id);
        tx.Mirror(Resources.AccessKey, id, null);
    }

    static long? SerialOf(TableTransaction tx, string caller)
        => Principal.RoleOf(caller) is { } role ? Roles.Table.Find(tx, role)?.Serial : Table.Find(tx, caller)?.Serial;

    /// <summary>An app's user has no access keys, but a stored row may list some.</summary>
    static UserRow WithoutKeys(TableTransaction tx, UserRow user)
    {
        Array.ForEach(user.Keys, id => RemoveKey(tx, id));
        return user with { Keys = [] };
    }
}

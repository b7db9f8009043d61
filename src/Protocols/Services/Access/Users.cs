using System.Text.Json.Nodes;
using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Peers;

namespace QuilActors.Protocols.Services.Access;

/// <param name="Serial">Distinguishes the user from earlier and later ones of the same name. It is 0 for a user that an
/// earlier release created, as it is in the rows stored for that user then.</param>
/// <param name="PredecessorDeleted">The <see cref="Users.Version"/> at which the previous user of this name was
/// deleted; 0 if there was none. An older key or bucket policy means that user.</param>
/// <param name="IsManaged">It belongs to an app, and IAM can only read it.</param>
sealed record UserRow(
    string Name, string Id, long Created, Dictionary<string, string> Policies, string[] Keys, long Serial = 0,
    long PredecessorDeleted = 0, bool IsManaged = false);

sealed record AccessKeyRow(string Id, string User, string Secret, string Status, long Created);

/// <summary>Users, their access keys and their inline policies: a part of IAM.</summary>
/// <param name="rightsChanged">Is called for a user who was deleted or whose policies changed.</param>
sealed class Users(TableTransaction tx, Input input, Action<UserRow>? rightsChanged = null)
{
    public const string KeyPrefix = "access-key/", GetVersion = "GetAccessVersion";

    const string UserPrefix = "user/", Marks = "+=,.@_-", Active = "Active";
    const string VersionKey = "access-version", TombstonePrefix = "user-deleted/";
    const int UsersMax = 10_000, KeysMax = 2;

    string PolicyName => input.Name("PolicyName", 128, Marks);

    public static IEnumerable<Policy> PoliciesOf(TableTransaction tx, string user)
        => tx.Get<UserRow>(KeyOf(user))?.Policies.Values.Select(Policy.Parse) ?? [];

    /// <summary>By its name or its ARN.</summary>
    public static UserRow? Find(TableTransaction tx, string user) => tx.Get<UserRow>(KeyOf(
        user.StartsWith(tx.Account.Arn("iam", UserPrefix), StringComparison.Ordinal) ? user.Split('/')[^1] : user));

    /// <summary>Increases with every change to a user, key or policy. Open connections are reauthorised only
    /// then.</summary>
    public static long Version(TableTransaction tx) => tx.Get<long>(VersionKey);

    /// <summary>The <see cref="UserRow.Serial"/> of the caller; 0 for the root key.</summary>
    public static long CallerSerial(TableTransaction tx) => tx.Get<UserRow>(KeyOf(tx.User))?.Serial ?? 0;

    /// <summary>False once the user is deleted, even if another one has the name now.</summary>
    public static bool Exists(TableTransaction tx, string name, long serial)
        => name == Call.Root || tx.Get<UserRow>(KeyOf(name))?.Serial == serial;

    /// <summary>Replaces the policies of an app's user, and creates the user if necessary.</summary>
    public static void SaveManaged(TableTransaction tx, string name, Dictionary<string, string> policies)
    {
        var users = new Users(tx, default);
        var user = Find(tx, name) ?? users.NewUser(name);
        if (!user.IsManaged || !user.Policies.SequenceEqual(policies))
            users.Save(users.WithoutKeys(user) with { Policies = policies, IsManaged = true });
    }

    public static void DeleteManaged(TableTransaction tx, string name)
    {
        var users = new Users(tx, default);
        if (Find(tx, name) is { } user)
            users.Delete(users.WithoutKeys(user) with { Policies = [] });
    }

    public JsonObject Run(string action) => action switch
    {
        "CreateUser" => Create(),
        "GetUser" when tx.User == Call.Root && !input.Has("UserName") => new()
        {
            ["User"] = new JsonObject { ["UserId"] = tx.Account.Number, ["Arn"] = tx.Account.Arn("iam", "root") },
        },
        "GetUser" => new() { ["User"] = View(User(action)) },
        "ListUsers" => List(action, View),
        "DescribeUsers" => List("GetAccountAuthorizationDetails", user => new()
        {
            ["UserName"] = user.Name,
            ["Policies"] = user.Policies.Keys.Order(StringComparer.Ordinal).ToJson(name => name),
            ["Keys"] = KeysOf(user),
        }),
        "DeleteUser" => Delete(User(action)),
        "CreateAccessKey" => CreateKey(User(action)),
        "ListAccessKeys" => new() { ["AccessKeyMetadata"] = KeysOf(User(action)), ["IsTruncated"] = false },
        "UpdateAccessKey" => Save(KeyIn(User(action)) with
        {
            Status = input.OneOf("Status", Active, "Inactive") ?? input.Required("Status"),
        }),
        "DeleteAccessKey" => DeleteKey(User(action)),
        "PutUserPolicy" => PutPolicy(User(action)),
        "GetUserPolicy" => GetPolicy(User(action)),
        "DeleteUserPolicy" => DeletePolicy(User(action)),
        "ListUserPolicies" => new()
        {
            ["PolicyNames"] = User(action).Policies.Keys.Order(StringComparer.Ordinal).ToJson(name => name),
            ["IsTruncated"] = false,
        },
        _ => throw Refusal.UnknownAction(action),
    };

    public JsonObject FindSigner()
        => tx.Get<AccessKeyRow>(KeyPrefix + input.Required("AccessKeyId")) is { Status: Active } key
            && tx.Get<UserRow>(KeyOf(key.User)) is { } user ? Signer.Write(user, key.Secret, user.Policies.Values) : [];

    /// <summary>Names that differ in case are one user.</summary>
    static string KeyOf(string name) => UserPrefix + name.ToUpperInvariant();

    static string TombstoneOf(string name) => TombstonePrefix + name.ToUpperInvariant();

    static Refusal NoSuch(string what) => new("NoSuchEntity", $"there is no {what}");

    string ArnOf(string name) => tx.Account.Arn("iam", "user/" + name);

    /// <summary>The one that is named, else the owner of the key that is named, else the caller.</summary>
    UserRow User(string action)
    {
        var name = input.Text("UserName") ?? (input.Text("AccessKeyId") is { } id
            ? tx.Get<AccessKeyRow>(KeyPrefix + id)?.User ?? throw NoSuch($"access key {id} of a user")
            : tx.User == Call.Root ? input.Required("UserName") : tx.User);
        var user = tx.Get<UserRow>(KeyOf(name));
        tx.Authorize("iam:" + action, ArnOf(user?.Name ?? name));
        if (user is { IsManaged: true }
            && action is not ("GetUser" or "GetUserPolicy" or "ListUserPolicies" or "ListAccessKeys"))
        {
            throw new Refusal("UnmodifiableEntity",
                $"the user {user.Name} belongs to an app; change the bindings in its app.conf, or remove the app");
        }
        return user ?? throw NoSuch($"user {name}");
    }

    JsonObject Create()
    {
        var name = input.Name("UserName", 64, Marks);
        tx.Authorize("iam:CreateUser", ArnOf(name));
        input.OneOf("Path", "/");
        if (input.Has("PermissionsBoundary"))
            throw Input.Wrong("PermissionsBoundary", "absent: only inline policies are supported");
        if (tx.Rows[KeyOf(name)] is not null)
            throw new Refusal("EntityAlreadyExists", $"the user {name} exists");
        var user = NewUser(name);
        Save(user);
        return new() { ["User"] = View(user) };
    }

    UserRow NewUser(string name)
    {
        tx.RequireFewer(UserPrefix, UsersMax, "users");
        var user = new UserRow(name, "AIDA" + Base32.Encode(tx.RandomBytes(10)).ToUpperInvariant(), tx.Now, [], [],
            Version(tx) + 1, Math.Max(tx.Get<long>(TombstoneOf(name)), tx.Get<long>(TombstonePrefix)));
        tx.Remove(TombstoneOf(name));
        return user;
    }

    JsonObject List(string right, Func<UserRow, JsonObject> view)
    {
        tx.Authorize("iam:" + right, ArnOf(""));
        var (users, next) = tx.Page<UserRow>(
            UserPrefix, input.Text("Marker"), input.Number("MaxItems", 1, 1_000) ?? 100);
        // All users have the path /.
        if (input.Text("PathPrefix") is not (null or "/"))
            (users, next) = ([], null);
        return new() { ["Users"] = users.ToJson(view), ["IsTruncated"] = next is not null, ["Marker"] = next };
    }

    JsonObject Delete(UserRow user)
    {
        if (user.Keys.Length + user.Policies.Count > 0)
            throw new Refusal("DeleteConflict", "delete the user's access keys and policies first");
        tx.Remove(KeyOf(user.Name));
        tx.Put(VersionKey, Version(tx) + 1);
        // Tombstones are bounded. Beyond the limit, one row without a name stands for every name.
        tx.Put(TombstoneOf(tx.Rows.CountUnder(TombstonePrefix) < UsersMax ? user.Name : ""), Version(tx));
        rightsChanged?.Invoke(user);
        return [];
    }

    JsonObject CreateKey(UserRow user)
    {
        if (user.Keys.Length >= KeysMax)
            throw new Refusal(Refusal.OverLimit, $"a user may have at most {KeysMax} access keys; delete one first");
        var key = new AccessKeyRow(
            Signer.NewId(tx), user.Name, Base32.Encode(tx.RandomBytes(25)), Active, tx.Now);
        if (tx.Rows[KeyPrefix + key.Id] is not null)
            return CreateKey(user);
        Save(key);
        Save(user with { Keys = [.. user.Keys, key.Id] });
        var view = View(key);
        view["SecretAccessKey"] = key.Secret;
        return new() { ["AccessKey"] = view };
    }

    AccessKeyRow KeyIn(UserRow user) => input.Required("AccessKeyId") is var id && user.Keys.Contains(id)
        ? tx.Get<AccessKeyRow>(KeyPrefix + id)! : throw NoSuch($"access key {id} of {user.Name}");

    JsonArray KeysOf(UserRow user) => user.Keys.ToJson(id => View(tx.Get<AccessKeyRow>(KeyPrefix + id)!));

    JsonObject DeleteKey(UserRow user)
    {
        var id = KeyIn(user).Id;
        RemoveKey(id);
        return Save(user with { Keys = [.. user.Keys.Except([id])] });
    }

    /// <summary>A leader of an earlier release may have given an app's user access keys.</summary>
    UserRow WithoutKeys(UserRow user)
    {
        Array.ForEach(user.Keys, RemoveKey);
        return user with { Keys = [] };
    }

    void RemoveKey(string id)
    {
        tx.Remove(KeyPrefix + id);
        tx.Mirror(Resources.AccessKey, id, null);
    }

    JsonObject PutPolicy(UserRow user)
    {
        var text = user.Policies[PolicyName] = input.Required("PolicyDocument", int.MaxValue).TrimStart('\uFEFF');
        if (user.Policies.Values.Sum(one => one.Length) > Policy.CharsMax)
            throw new Refusal(Refusal.OverLimit, $"a user's policies may total at most {Policy.CharsMax} characters");
        DenyCheck.Require(Policy.Parse(text).Statements, tx.Account.Number, "MalformedPolicyDocument");
        return SavePolicies(user);
    }

    JsonObject GetPolicy(UserRow user) => new()
    {
        ["UserName"] = user.Name,
        [nameof(PolicyName)] = PolicyName,
        ["PolicyDocument"] = Uri.EscapeDataString(
            user.Policies.GetValueOrDefault(PolicyName) ?? throw NoSuch($"policy {PolicyName}")),
    };

    JsonObject DeletePolicy(UserRow user)
        => user.Policies.Remove(PolicyName) ? SavePolicies(user) : throw NoSuch($"policy {PolicyName}");

    JsonObject SavePolicies(UserRow user)
    {
        Save(user);
        rightsChanged?.Invoke(user);
        return [];
    }

    JsonObject Save(UserRow user)
    {
        tx.Put(KeyOf(user.Name), user);
        tx.Put(VersionKey, Version(tx) + 1);
        return [];
    }

    JsonObject Save(AccessKeyRow key)
    {
        tx.Put(KeyPrefix + key.Id, key);
        tx.Put(VersionKey, Version(tx) + 1);
        tx.Mirror(Resources.AccessKey, key.Id,
            new() { ["osx:accessKeyId"] = key.Id, ["osx:userName"] = key.User, ["osx:state"] = key.Status });
        return [];
    }

    JsonObject View(UserRow user) => new()
    {
        ["Path"] = "/",
        ["UserName"] = user.Name,
        ["UserId"] = user.Id,
        ["Arn"] = ArnOf(user.Name),
        ["CreateDate"] = Labels.Time(user.Created),
    };

    static JsonObject View(AccessKeyRow key) => new()
    {
        ["UserName"] = key.User,
        ["AccessKeyId"] = key.Id,
        ["Status"] = key.Status,
        ["CreateDate"] = Labels.Time(key.Created),
    };
}

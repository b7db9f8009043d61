using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The operations on users.</summary>
sealed class UserCalls(IamCall call) : IdentityCalls<UserRow>(call, Users.Table)
{
    const int RenamesMax = 20;

    /// <summary>Null for any other operation.</summary>
    public JsonObject? Run() => Request.Action switch
    {
        "CreateUser" => Describe(Create(name => Users.New(Tx, name))),
        "GetUser" when Tx.User == Call.Root && !Input.Has("UserName") => new()
        {
            ["User"] = new JsonObject { ["UserId"] = Tx.Account.Number, ["Arn"] = Tx.Account.Arn("iam", "root") },
        },
        "GetUser" => Describe(Target()),
        "ListUsers" => List(Request.Right, View),
        "DescribeUsers" => List(Request.Right, Summarize),
        "UpdateUser" => Update(Target()),
        "DeleteUser" => Delete(Target()),
        "TagUser" => Tag(Target()),
        "UntagUser" => Untag(Target()),
        "ListUserTags" => ListTags(Target()),
        "ListGroupsForUser" => Request.Page(
            "Groups", Users.GroupsOf(Tx, Target()), group => group.Name, new GroupCalls(Request).View),
        "ListSSHPublicKeys" or "ListMFADevices" or "ListServiceSpecificCredentials" => ListNone(Request.Action[4..]),
        "ListSigningCertificates" => ListNone("Certificates"),
        "ListVirtualMFADevices" => ListVirtualDevices(),
        "GetLoginProfile" or "DeleteLoginProfile" => throw IamCall.NoSuch($"login profile of {Target().Name}"),
        _ => RunOnPolicies(),
    };

    public static UserRow RequireModifiable(UserRow user) => !user.IsManaged ? user : throw new Refusal(
        "UnmodifiableEntity",
        $"the user {user.Name} belongs to an app; change the bindings in its app.conf, or remove the app");

    /// <summary>The one that is named, else the owner of the key that is named, else the caller.</summary>
    public override UserRow Target()
    {
        var user = Named(Input.Text("UserName") ?? (Input.Text("AccessKeyId") is { } id
            ? Users.FindKey(Tx, id)?.User ?? throw IamCall.NoSuch($"access key {id} of a user")
            : Table.Find(Tx, Tx.User)?.Name ?? Input.Required("UserName")));
        return Request.IsRead ? user : RequireModifiable(user);
    }

    protected override void OnChanged(UserRow row) => Dependents.OnUserChanged(Tx, row.Name);

    JsonObject ListVirtualDevices()
    {
        Tx.RequireNotDenied("iam:" + Request.Right, "*");
        return IamCall.EmptyList("VirtualMFADevices");
    }

    JsonObject Summarize(UserRow user) => new JsonObject
    {
        ["UserName"] = user.Name,
        ["Policies"] = user.Policies.Keys.Order(StringComparer.Ordinal).ToJson(name => name),
        ["Keys"] = user.Keys.ToJson(id => AccessKeyCalls.View(Users.FindKey(Tx, id)!)),
        ["Groups"] = Users.GroupsOf(Tx, user).ToJson(group => group.Name).UnlessEmpty(),
        ["AttachedPolicies"] = user.Attached?.ToJson(arn => arn).UnlessEmpty(),
    }.Tidy();

    JsonObject Update(UserRow user)
    {
        var renamed = Renamed(user);
        if (renamed.Name == user.Name)
            return Save(renamed);
        if (user.FormerNames?.Length >= RenamesMax)
            throw new Refusal(Refusal.OverLimit, $"a user can be renamed at most {RenamesMax} times; create a new one");
        if (Dependents.BoundToName(Tx, user) is { } bound)
            throw new Refusal(Refusal.Invalid, $"the user {user.Name} cannot be renamed while it owns {bound}");
        Move(user, renamed.Name);
        GroupCalls.OnRenamed(Tx, renamed);
        foreach (var id in user.Keys)
            Users.SaveKey(Tx, Users.FindKey(Tx, id)! with { User = renamed.Name });
        // Users stored without a serial share the 0, which could match the rows of the name's previous owner.
        return Save(renamed with
        {
            FormerNames = [.. user.FormerNames ?? [], user.Name],
            Serial = Users.Version(Tx) + 1,
            PredecessorDeleted = Table.TakeTombstone(Tx, renamed.Name),
        });
    }

    JsonObject Delete(UserRow user)
    {
        if (user.Keys.Length + user.Policies.Count > 0)
            throw IamCall.InUse("delete the user's access keys and policies first");
        return Users.GroupsOf(Tx, user).FirstOrDefault() is { } group
            ? throw IamCall.InUse($"remove the user {user.Name} from the group {group.Name} first")
            : Remove(user);
    }
}

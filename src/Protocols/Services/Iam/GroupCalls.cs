using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The operations on groups and their members.</summary>
sealed class GroupCalls(IamCall call) : IdentityCalls<UserGroupRow>(call, Users.Groups)
{
    const int GroupsPerUserMax = 10;

    /// <summary>Null for any other operation.</summary>
    public JsonObject? Run() => Request.Action switch
    {
        "CreateGroup" => Describe(Create(New)),
        "GetGroup" => Get(Target()),
        "ListGroups" => List(Request.Right, View),
        "UpdateGroup" => Update(Target()),
        "DeleteGroup" => Delete(Target()),
        "AddUserToGroup" => AddMember(Target(), Member()),
        "RemoveUserFromGroup" => RemoveMember(Target(), Member()),
        _ => RunOnPolicies(),
    };

    public static void OnRenamed(TableTransaction tx, UserRow user)
    {
        foreach (var serial in user.Groups ?? [])
            tx.Put(MembersOf(serial) + user.Id, user.Name);
    }

    protected override void OnChanged(UserGroupRow row)
    {
        if (Tx.Rows.CountUnder(MembersOf(row.Serial)) > 0)
            Dependents.OnGroupChanged(Tx);
    }

    /// <summary>The prefix of the rows that hold the members' names, by user id.</summary>
    static string MembersOf(long serial) => $"iam-member/{TableTransaction.Sorted(serial)}/";

    UserGroupRow New(string name)
    {
        Input.Reject("groups have no tags", "Tags");
        var (id, serial) = Table.Allocate(Tx);
        return new UserGroupRow(name, id, Tx.Now, serial, []);
    }

    JsonObject Get(UserGroupRow row)
    {
        var members = Tx.Rows.Under(MembersOf(row.Serial), Request.PageStart)
            .Select(member => Users.Find(Tx, Tx.Read<string>(member))!);
        var page = Request.PageOfSorted("Users", members, user => user.Id, new UserCalls(Request).View);
        page["Group"] = View(row);
        return page;
    }

    JsonObject Update(UserGroupRow row)
    {
        var renamed = Renamed(row);
        Move(row, renamed.Name);
        Table.Save(Tx, renamed);
        return [];
    }

    JsonObject Delete(UserGroupRow row) => Tx.All<string>(MembersOf(row.Serial)).FirstOrDefault() is { } member
        ? throw IamCall.InUse($"the group {row.Name} has the member {member}; remove all members first")
        : Remove(row);

    UserRow Member()
    {
        var name = Input.Required("UserName");
        return UserCalls.RequireModifiable(Users.Table.Find(Tx, name) ?? throw IamCall.NoSuch($"user {name}"));
    }

    JsonObject AddMember(UserGroupRow row, UserRow user)
    {
        var groups = (user.Groups ?? []).Union([row.Serial]).ToArray();
        if (groups.Length > GroupsPerUserMax)
        {
            throw new Refusal(Refusal.OverLimit,
                $"a user may be in at most {GroupsPerUserMax} groups; remove {user.Name} from one first");
        }
        Tx.RequireAdminSpace();
        Tx.Put(MembersOf(row.Serial) + user.Id, user.Name);
        return SaveMember(user with { Groups = groups });
    }

    JsonObject RemoveMember(UserGroupRow row, UserRow user)
    {
        Tx.Remove(MembersOf(row.Serial) + user.Id);
        return SaveMember(user with { Groups = user.Groups?.Except([row.Serial]).ToArray() });
    }

    JsonObject SaveMember(UserRow user)
    {
        Users.Table.Save(Tx, user);
        Dependents.OnUserChanged(Tx, user.Name);
        return [];
    }
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The operations on roles.</summary>
sealed class RoleCalls(IamCall call) : IdentityCalls<RoleRow>(call, Roles.Table)
{
    string? Description => Input.Text(nameof(Description), 1_000);

    long? SessionSecondsMax => Input.Number("MaxSessionDuration", StsService.DefaultSeconds, StsService.SecondsMax);

    /// <summary>Null for any other operation.</summary>
    public JsonObject? Run() => Request.Action switch
    {
        "CreateRole" => Describe(Create(New)),
        "GetRole" => Describe(Target()),
        "ListRoles" => List(Request.Right, View),
        "UpdateRole" or "UpdateRoleDescription" => Update(Target()),
        "UpdateAssumeRolePolicy" => Save(Target() with { Trust = ReadTrust("PolicyDocument") }),
        "DeleteRole" => Remove(Target()),
        "TagRole" => Tag(Target()),
        "UntagRole" => Untag(Target()),
        "ListRoleTags" => ListTags(Target()),
        "ListInstanceProfilesForRole" => ListNone("InstanceProfiles"),
        _ => RunOnPolicies(),
    };

    public override JsonObject View(RoleRow row)
    {
        var view = base.View(row);
        view["AssumeRolePolicyDocument"] = Uri.EscapeDataString(StoredPolicy.Decode(row.Trust).Document);
        view[nameof(Description)] = row.Description;
        view["MaxSessionDuration"] = row.SessionSecondsMax;
        return view.Tidy();
    }

    protected override void OnChanged(RoleRow row) => Dependents.OnRoleChanged(Tx, row.Name);

    RoleRow New(string name)
    {
        var (id, serial) = Table.Allocate(Tx);
        return new RoleRow(name, id, Tx.Now, serial, [], ReadTrust("AssumeRolePolicyDocument"), Tx.RandomBytes(32),
            Table.TakeTombstone(Tx, name), SessionSecondsMax ?? StsService.DefaultSeconds, Description);
    }

    JsonObject Update(RoleRow role)
    {
        if (Request.Action == "UpdateRoleDescription")
            Input.Reject("use UpdateRole", "MaxSessionDuration");
        role = role with
        {
            Description = Description ?? role.Description,
            SessionSecondsMax = SessionSecondsMax ?? role.SessionSecondsMax,
        };
        Table.Save(Tx, role);
        return Describe(role);
    }

    string ReadTrust(string parameter)
        => ResourcePolicy.Prepare(Tx, Request.ReadDocument(parameter), PolicyScope.Trust);
}

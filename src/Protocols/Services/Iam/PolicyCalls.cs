using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The operations on managed policies and their versions.</summary>
sealed class PolicyCalls(IamCall call) : EntityCalls<ManagedPolicyRow>(call, ManagedPolicies.Table)
{
    const int VersionsMax = 5;
    const string Boundary = "PermissionsBoundary";

    /// <summary>No policy is used as a permissions boundary, so this filter matches nothing.</summary>
    bool AsksForBoundaries => Input.OneOf("PolicyUsageFilter", "PermissionsPolicy", Boundary) == Boundary;

    /// <summary>Null for any other operation.</summary>
    public JsonObject? Run() => Request.Action switch
    {
        "CreatePolicy" => Describe(Create(New)),
        "GetPolicy" => Describe(Target()),
        "ListPolicies" => ListPolicies(),
        "DeletePolicy" => Delete(Target()),
        "TagPolicy" => Tag(Target()),
        "UntagPolicy" => Untag(Target()),
        "ListPolicyTags" => ListTags(Target()),
        "ListEntitiesForPolicy" => ListEntities(Target()),
        "CreatePolicyVersion" => CreateVersion(Target()),
        "GetPolicyVersion" => GetVersion(Target()),
        "ListPolicyVersions" => ListVersions(Target()),
        "SetDefaultPolicyVersion" => SetDefault(Target()),
        "DeletePolicyVersion" => DeleteVersion(Target()),
        _ => null,
    };

    public static Refusal NoSuch(string arn) => IamCall.NoSuch(
        arn.StartsWith(BuiltInPolicies.ArnPrefix, StringComparison.Ordinal)
            ? $"policy {arn}; `aws iam list-policies --scope AWS` lists the built-in ones" : $"policy {arn}");

    public override ManagedPolicyRow Target()
    {
        var arn = Input.Required("PolicyArn");
        var policy = ManagedPolicies.Find(Tx, arn);
        Authorize(Request.Right, arn);
        return policy is null ? throw NoSuch(arn) : Request.IsRead || !ManagedPolicies.IsBuiltIn(policy) ? policy
            : throw new Refusal(Refusal.Denied, $"the built-in policy {policy.Name} cannot be changed; create a copy");
    }

    public override JsonObject View(ManagedPolicyRow row)
    {
        var view = base.View(row);
        view["DefaultVersionId"] = $"v{row.DefaultVersion}";
        view["AttachmentCount"] = Attachments.Count(Tx, ArnOf(row));
        view["PermissionsBoundaryUsageCount"] = 0;
        view["IsAttachable"] = true;
        view["Description"] = row.Description;
        view["UpdateDate"] = Labels.Time(row.Updated);
        return view.Tidy();
    }

    protected override string ArnOf(ManagedPolicyRow row) => ManagedPolicies.ArnOf(Tx, row);

    protected override void OnChanged(ManagedPolicyRow row)
    {
        if (Attachments.Count(Tx, ArnOf(row)) == 0)
            return;
        var noun = Roles.Table.Noun;
        Dependents.OnPolicyChanged(
            Tx, [.. Attachments.Of(Tx, ArnOf(row), noun).TakeWhile(one => one.Noun == noun).Select(one => one.Name)]);
    }

    static JsonObject ViewOf(ManagedPolicyRow policy, PolicyVersionRow version) => new()
    {
        ["VersionId"] = $"v{version.Number}",
        ["IsDefaultVersion"] = version.Number == policy.DefaultVersion,
        ["CreateDate"] = Labels.Time(version.Created),
    };

    /// <summary>The built-in policies come after those of the account.</summary>
    static string SortKey(ManagedPolicyRow policy)
        => (ManagedPolicies.IsBuiltIn(policy) ? "~" : "") + policy.Name.ToUpperInvariant();

    ManagedPolicyRow New(string name)
    {
        var (id, serial) = Table.Allocate(Tx);
        var policy = new ManagedPolicyRow(
            name, id, Tx.Now, serial, Input.Text("Description", 1_000), DefaultVersion: 1, LastVersion: 1, Tx.Now);
        StoreLastVersion(policy);
        return policy;
    }

    JsonObject ListPolicies()
    {
        Authorize(Request.Right, Table.ArnOf(Tx, null, ""));
        var scope = Input.OneOf("Scope", "All", "AWS", "Local");
        var own = Tx.Rows.Under(Table.Prefix, Request.PageStart).Select(Tx.Read<ManagedPolicyRow>);
        var builtIn = BuiltInPolicies.All.Select(one => one.Row).OrderBy(SortKey, StringComparer.Ordinal);
        var wanted = (scope == "Local" ? own : scope == "AWS" ? builtIn : own.Concat(builtIn))
            .Where(policy => !AsksForBoundaries && Request.MatchesPath(policy)
                && (!Input.Flag("OnlyAttached") || Attachments.Count(Tx, ArnOf(policy)) > 0));
        return Request.PageOfSorted(Table.Plural, wanted, SortKey, View);
    }

    JsonObject ListEntities(ManagedPolicyRow policy)
    {
        string[] nouns = [Users.Table.Noun, Users.Groups.Noun, Roles.Table.Noun];
        var filter = Input.OneOf("EntityFilter", nouns);
        var (page, next) = Request.Take(Attachments.Of(Tx, ArnOf(policy), Request.PageStart).Where(one
            => !AsksForBoundaries && one.Noun == (filter ?? one.Noun) && Request.MatchesPath(RowOf(one))),
            one => one.SortKey);
        var output = new JsonObject { ["IsTruncated"] = next is not null, ["Marker"] = next };
        foreach (var noun in nouns)
        {
            output[$"Policy{noun}s"] = page.Where(one => one.Noun == noun)
                .ToJson(one => new JsonObject { [noun + "Name"] = one.Name, [noun + "Id"] = RowOf(one).Id });
        }
        return output;
    }

    IamRow RowOf(Attachment attachment) => attachment.Noun switch
    {
        "User" => Users.Table.Find(Tx, attachment.Name)!,
        "Group" => Users.Groups.Find(Tx, attachment.Name)!,
        _ => Roles.Table.Find(Tx, attachment.Name)!,
    };

    JsonObject Delete(ManagedPolicyRow policy)
    {
        if (Attachments.Of(Tx, ArnOf(policy)).FirstOrDefault() is { Name: not null } holder)
            throw IamCall.InUse($"detach {policy.Name} from the {holder.Noun.ToLowerInvariant()} {holder.Name} first");
        if (ManagedPolicies.VersionsOf(Tx, policy).Count > 1)
            throw IamCall.InUse($"delete all versions of {policy.Name} except v{policy.DefaultVersion} first");
        Tx.Remove(ManagedPolicies.VersionKey(policy, policy.DefaultVersion));
        Table.Remove(Tx, policy);
        return [];
    }

    JsonObject CreateVersion(ManagedPolicyRow policy)
    {
        if (ManagedPolicies.VersionsOf(Tx, policy).Count >= VersionsMax)
            throw new Refusal(Refusal.OverLimit, $"a policy may have at most {VersionsMax} versions; delete one first");
        Tx.RequireAdminSpace();
        policy = policy with
        {
            LastVersion = policy.LastVersion + 1,
            DefaultVersion = Input.Flag("SetAsDefault") ? policy.LastVersion + 1 : policy.DefaultVersion,
            Updated = Tx.Now,
        };
        var version = StoreLastVersion(policy);
        Save(policy);
        return new() { ["PolicyVersion"] = ViewOf(policy, version) };
    }

    PolicyVersionRow StoreLastVersion(ManagedPolicyRow policy)
    {
        var version = new PolicyVersionRow(policy.LastVersion, Tx.Now, Request.ReadPolicy());
        Tx.Put(ManagedPolicies.VersionKey(policy, version.Number), version);
        return version;
    }

    PolicyVersionRow VersionOf(ManagedPolicyRow policy)
    {
        var id = Input.Required("VersionId");
        return ManagedPolicies.VersionsOf(Tx, policy).Find(version => $"v{version.Number}" == id)
            ?? throw IamCall.NoSuch($"version {id} of the policy {policy.Name}");
    }

    JsonObject GetVersion(ManagedPolicyRow policy)
    {
        var version = VersionOf(policy);
        var view = ViewOf(policy, version);
        view["Document"] = Uri.EscapeDataString(version.Document);
        return new() { ["PolicyVersion"] = view };
    }

    /// <summary>The newest is first.</summary>
    JsonObject ListVersions(ManagedPolicyRow policy) => Request.Page("Versions", ManagedPolicies.VersionsOf(Tx, policy),
        version => TableTransaction.Sorted(uint.MaxValue - version.Number), version => ViewOf(policy, version));

    JsonObject SetDefault(ManagedPolicyRow policy) => Save(policy with { DefaultVersion = VersionOf(policy).Number });

    JsonObject DeleteVersion(ManagedPolicyRow policy)
    {
        var number = VersionOf(policy).Number;
        if (number == policy.DefaultVersion)
            throw IamCall.InUse($"v{number} is the default version of {policy.Name}; make another one the default");
        Tx.Remove(ManagedPolicies.VersionKey(policy, number));
        return [];
    }
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The inline and attached policies of users, groups and roles.</summary>
abstract class IdentityCalls<T>(IamCall call, IamTable<T> table) : EntityCalls<T>(call, table)
    where T : IdentityRow
{
    const int AttachedMax = 10;

    string PolicyName => Input.Name(nameof(PolicyName), 128, IamCall.Marks);

    /// <summary>Null for any other operation.</summary>
    protected JsonObject? RunOnPolicies() => Request.Action.Split(Table.Noun) switch
    {
        ["Put", "Policy"] => PutInline(Target()),
        ["Get", "Policy"] => GetInline(Target()),
        ["Delete", "Policy"] => DeleteInline(Target()),
        ["List", "Policies"] => Request.Page("PolicyNames", Target().Policies.Keys, name => name, name => name),
        ["Attach", "Policy"] => Attach(Target()),
        ["Detach", "Policy"] => Detach(Target()),
        ["ListAttached", "Policies"] => Request.Page("AttachedPolicies",
            (Target().Attached ?? []).Where(arn => Request.MatchesPath(ManagedPolicies.Find(Tx, arn)!)), arn => arn,
            arn => new JsonObject { [nameof(PolicyName)] = arn.Split('/')[^1], ["PolicyArn"] = arn }),
        _ => null,
    };

    protected JsonObject ListNone(string name)
    {
        _ = Target();
        return IamCall.EmptyList(name);
    }

    protected JsonObject Remove(T row)
    {
        if (row.Policies.Keys.FirstOrDefault() is { } inline)
            throw IamCall.InUse($"the {Table.Kind} {row.Name} has the inline policy {inline}; delete it first");
        if (row.Attached is [var arn, ..])
            throw IamCall.InUse($"the {Table.Kind} {row.Name} has the policy {arn}; detach it first");
        Table.Remove(Tx, row);
        OnChanged(row);
        return [];
    }

    /// <summary>Removes a row that will be saved under another name.</summary>
    protected void Move(T row, string newName)
    {
        Table.Remove(Tx, row);
        foreach (var arn in row.Attached ?? [])
        {
            Attachments.Remove(Tx, arn, new(Table.Noun, row.Name));
            Attachments.Add(Tx, arn, new(Table.Noun, newName));
        }
    }

    JsonObject PutInline(T row)
    {
        var text = Request.ReadPolicy();
        if (text.Length > row.Policies.GetValueOrDefault(PolicyName, "").Length)
            Tx.RequireAdminSpace();
        row.Policies[PolicyName] = text;
        var marked = (row.AnyRegionPolicies ?? []).Append(PolicyName).Intersect(row.Policies.Keys);
        row = row with { AnyRegionPolicies = [.. marked] };
        return row.Policies.Values.Sum(one => one.Length) <= Policy.CharsMax ? Save(row)
            : throw new Refusal(Refusal.OverLimit, $"a {Table.Kind}'s inline policies may total at most "
                + $"{Policy.CharsMax} characters; attach a managed policy instead");
    }

    JsonObject GetInline(T row) => new()
    {
        [Table.Noun + "Name"] = row.Name,
        [nameof(PolicyName)] = PolicyName,
        ["PolicyDocument"] = Uri.EscapeDataString(
            row.Policies.GetValueOrDefault(PolicyName) ?? throw IamCall.NoSuch($"policy {PolicyName}")),
    };

    JsonObject DeleteInline(T row)
        => row.Policies.Remove(PolicyName) ? Save(row) : throw IamCall.NoSuch($"policy {PolicyName}");

    JsonObject Attach(T row)
    {
        var arn = Input.Required("PolicyArn");
        _ = ManagedPolicies.Find(Tx, arn) ?? throw PolicyCalls.NoSuch(arn);
        var attached = (row.Attached ?? []).Union([arn]).ToArray();
        if (attached.Length > AttachedMax)
        {
            throw new Refusal(Refusal.OverLimit,
                $"a {Table.Kind} may have at most {AttachedMax} managed policies; detach one first");
        }
        Tx.RequireAdminSpace();
        Attachments.Add(Tx, arn, new(Table.Noun, row.Name));
        return Save(row with { Attached = attached });
    }

    JsonObject Detach(T row)
    {
        var arn = Input.Required("PolicyArn");
        if (row.Attached is not { } attached || !attached.Contains(arn))
            throw IamCall.NoSuch($"policy {arn} attached to the {Table.Kind} {row.Name}");
        Attachments.Remove(Tx, arn, new(Table.Noun, row.Name));
        return Save(row with { Attached = [.. attached.Except([arn])] });
    }
}

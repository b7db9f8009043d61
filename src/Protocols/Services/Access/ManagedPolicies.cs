using System.Runtime.CompilerServices;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Reads managed policies: those of the account, and the <see cref="BuiltInPolicies"/>.</summary>
static class ManagedPolicies
{
    /// <summary>By the value of a version's row, which never changes, so that each version is parsed once.</summary>
    static readonly ConditionalWeakTable<byte[], HeldPolicy> Parsed = [];

    public static IamTable<ManagedPolicyRow> Table { get; } = new("Policy", "ANPA", 128, 5_000) { Plural = "Policies" };

    /// <summary>The ARN must match exactly, since conditions on iam:PolicyARN compare it as text.</summary>
    public static ManagedPolicyRow? Find(TableTransaction tx, string arn) => BuiltInPolicies.Find(arn)?.Row
        ?? (Table.FindByArn(tx, arn) is { } policy && Table.ArnOf(tx, policy) == arn ? policy : null);

    public static bool IsBuiltIn(ManagedPolicyRow policy) => policy.Serial == 0;

    public static string ArnOf(TableTransaction tx, ManagedPolicyRow policy)
        => IsBuiltIn(policy) ? BuiltInPolicies.ArnOf(policy) : Table.ArnOf(tx, policy);

    public static string VersionKey(ManagedPolicyRow policy, long number)
        => VersionPrefix(policy) + TableTransaction.Sorted(number);

    /// <summary>The oldest is first.</summary>
    public static List<PolicyVersionRow> VersionsOf(TableTransaction tx, ManagedPolicyRow policy) => IsBuiltIn(policy)
        ? [new(policy.DefaultVersion, policy.Created, Current(tx, ArnOf(tx, policy)).Document)]
        : [.. tx.All<PolicyVersionRow>(VersionPrefix(policy))];

    /// <summary>The default version of a policy that exists. Its source is the policy's name.</summary>
    public static HeldPolicy Current(TableTransaction tx, string arn)
    {
        if (BuiltInPolicies.Find(arn) is { } builtIn)
            return builtIn.Held;
        var policy = Table.FindByArn(tx, arn)!;
        var key = VersionKey(policy, policy.DefaultVersion);
        return Parsed.GetValue(tx.Rows[key]!, _ => new(policy.Name, tx.Get<PolicyVersionRow>(key)!.Document));
    }

    static string VersionPrefix(ManagedPolicyRow policy) => $"iam-policy-version/{policy.Id}/";
}

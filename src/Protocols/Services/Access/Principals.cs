using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Looks up principals and collects their policies.</summary>
static class Principals
{
    /// <summary>By the value of a row, which never changes, so that each policy is parsed once.</summary>
    static readonly ConditionalWeakTable<byte[], HeldPolicy[]> Inline = [];

    /// <param name="name">A <see cref="Principal.Name"/>, which may lack the session, or the ARN of a user or
    /// role.</param>
    public static Principal? Find(TableTransaction tx, string name)
    {
        if (name == Call.Root)
            return Principal.Root;
        if (Principal.RoleOf(name) is { } roleName)
        {
            return Roles.Table.Find(tx, roleName) is { } assumed
                ? Of(tx, assumed, name.Split('/', 2).ElementAtOrDefault(1)) : null;
        }
        return Users.Find(tx, name) is { } user ? Of(tx, user)
            : Roles.Table.FindByArn(tx, name) is { } role ? Of(tx, role, null) : null;
    }

    /// <summary>The answer to <see cref="AccessKeyOwner.Question"/>; empty for a key that is not in force.</summary>
    public static JsonObject FindSigner(TableTransaction tx, string keyId)
        => TemporaryKeys.IsId(keyId) ? TemporaryKeys.FindSigner(tx, keyId)
            : Users.FindKey(tx, keyId) is { Status: Users.Active } key && Find(tx, key.User) is { } user
                ? AccessKeyOwner.Write(user, key.Secret) : [];

    public static Principal Of(TableTransaction tx, RoleRow role, string? session) => new(
        session is null ? Principal.NameOfRole(role.Name) : Principal.NameOfSession(role.Name, session),
        session is null ? role.Id : $"{role.Id}:{session}", role.Serial)
    {
        PredecessorDeleted = role.PredecessorDeleted,
        Path = role.Path ?? "/",
        Tags = role.Tags ?? [],
        Held = [.. PoliciesOf(tx, Roles.Table, role)],
    };

    /// <summary>The user of an app, with the policy of one version.</summary>
    public static Principal OfApp(UserRow user, string? policy) => new(user.Name, user.Id, user.Serial)
    {
        PredecessorDeleted = user.PredecessorDeleted,
        Held = policy is null ? [] : [new($"policy of user {user.Name}", policy)],
    };

    static Principal Of(TableTransaction tx, UserRow user) => new(user.Name, user.Id, user.Serial)
    {
        PredecessorDeleted = user.PredecessorDeleted,
        FormerNames = user.FormerNames ?? [],
        Path = user.Path ?? "/",
        Tags = user.Tags ?? [],
        Held =
        [
            .. PoliciesOf(tx, Users.Table, user),
            .. Users.GroupsOf(tx, user).SelectMany(group => PoliciesOf(tx, Users.Groups, group)),
        ],
    };

    static IEnumerable<HeldPolicy> PoliciesOf<T>(TableTransaction tx, IamTable<T> table, T row)
        where T : IdentityRow
    {
        var owner = $"of {table.Kind} {row.Name}";
        var inline = Inline.GetValue(tx.Rows[table.KeyOf(row.Name)]!,
            _ => [.. row.Policies.Select(one => new HeldPolicy(
                $"inline policy {one.Key} {owner}", one.Value, row.AnyRegionPolicies?.Contains(one.Key) == true))]);
        return inline.Concat((row.Attached ?? []).Select(arn => ManagedPolicies.Current(tx, arn))
            .Select(held => held with { Source = $"managed policy {held.Source} {owner}" }));
    }
}

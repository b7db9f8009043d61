namespace QuilActors.Protocols.Services.Access;

/// <summary>Stores roles, and lets services act under them.</summary>
static class Roles
{
    public const string AssumeAction = "sts:AssumeRole";

    public static IamTable<RoleRow> Table { get; } = new("Role", "AROA", 64, 5_000)
    {
        IsIndexed = true,
        HasTombstones = true,
    };

    public static ResourcePolicy TrustOf(RoleRow role) => ResourcePolicy.Load(role.Trust, PolicyScope.Trust);

    /// <summary>Checks that the caller may give the role to a service, and that the role trusts that service.</summary>
    /// <param name="service">Like scheduler.amazonaws.com.</param>
    /// <param name="sourceArn">The resource that will use the role.</param>
    /// <returns>Null if there is no such role.</returns>
    public static PassedRole? Pass(TableTransaction tx, string arn, string service, string sourceArn)
    {
        if (Table.FindByArn(tx, arn) is not { } role)
            return null;
        AuthorizePassing(tx, Table.ArnOf(tx, role), service);
        RequireTrust(tx, role, service, sourceArn, Refusal.Invalid);
        return new PassedRole(role.Name, role.Serial);
    }

    /// <summary>Removing a role lifts a limit, so it needs the same permission as setting it.</summary>
    public static void AuthorizeRemoval(TableTransaction tx, PassedRole passed, string service)
        => AuthorizePassing(tx, Table.ArnOf(tx, Table.Find(tx, passed.Name)?.Path, passed.Name), service);

    /// <exception cref="Refusal">The role was deleted, or no longer trusts the service.</exception>
    public static Principal Assume(
        TableTransaction tx, PassedRole passed, string service, string sourceArn, string session)
    {
        var role = Table.Find(tx, passed.Serial)
            ?? throw new Refusal(Refusal.Denied, $"the role {passed.Name} was deleted; set a role again");
        RequireTrust(tx, role, service, sourceArn, Refusal.Denied);
        return Principals.Of(tx, role, session);
    }

    static void AuthorizePassing(TableTransaction tx, string arn, string service)
        => tx.Authorize("iam:PassRole", arn, RequestKeys.None.With("iam:PassedToService", service));

    static void RequireTrust(TableTransaction tx, RoleRow role, string service, string sourceArn, string code)
    {
        if (!tx.DecideForService(service, sourceArn, AssumeAction, Table.ArnOf(tx, role), TrustOf(role)).IsAllowed)
        {
            throw new Refusal(code,
                $"the trust policy of the role {role.Name} must allow {AssumeAction} to {service} for {sourceArn}");
        }
    }
}

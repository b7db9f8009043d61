using QuilActors.Protocols.Os.Access;
using QuilActors.Protocols.Os.Services;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Checks the actions of a transaction against its user's policies.</summary>
static class Permissions
{
    public static bool Allows(this TableTransaction tx, string user, string action, string resource)
        => user == Call.Root || Policy.Allow(Users.PoliciesOf(tx, user), action, resource);

    public static void Authorize(this TableTransaction tx, string action, string resource)
    {
        if (!tx.Allows(tx.User, action, resource))
            throw new Refusal(Refusal.Denied, Policy.Denial(tx.User, action, resource));
    }

    /// <summary>For a secondary action of a call, which needs no Allow of its own.</summary>
    public static void RequireNotDenied(this TableTransaction tx, string action, string resource)
    {
        if (Policy.Judge(Users.PoliciesOf(tx, tx.User), action, resource) == Ruling.Deny)
            throw new Refusal(Refusal.Denied, Policy.Denial(tx.User, action, resource));
    }
}

using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Access;

/// <summary>Limits the user of a function to what the function's role currently allows.</summary>
static class ExecutionRoles
{
    public const string Service = "lambda.amazonaws.com";

    const string DenyAll = """{"Statement":{"Effect":"Deny","Action":"*","Resource":"*"}}""";

    /// <summary>The user as it acts under the role. It keeps the role's Deny statements, which also override the
    /// rights that come from elsewhere, such as a bucket policy.</summary>
    public static Principal Limit(TableTransaction tx, Principal user, VersionRole role)
    {
        var session = SessionOf(tx, role);
        return user with
        {
            Held =
            [
                .. from held in user.Held
                   let part = AllowedPart(tx, held.Document, session)
                   where part is not null
                   select part == held.Document ? held : new HeldPolicy(held.Source, part),
            ],
            ExecutionRole = session with
            {
                Held = [.. session.Held.Where(held => held.Parsed.Statements.Any(one => !one.Allows))],
            },
        };
    }

    /// <summary>Of several possible roles, none may limit the versions of another, and each policy of the user is
    /// limited by its own role already. A Deny that names any of them applies.</summary>
    public static Principal UnderAnyOf(TableTransaction tx, Principal user, VersionRole?[] roles)
        => roles is [{ } only] ? Limit(tx, user, only) : roles.OfType<VersionRole>().Aggregate(user, (one, role)
            => one with { ExecutionRole = SessionOf(tx, role) with { Held = [], ExecutionRole = one.ExecutionRole } });

    /// <summary>The part of an app's policy that the role allows; null if that is nothing.</summary>
    public static string? AllowedPart(TableTransaction tx, string document, VersionRole role)
        => AllowedPart(tx, document, SessionOf(tx, role));

    static string? AllowedPart(TableTransaction tx, string document, Principal session)
    {
        var role = new Requester(session, tx.Account.Number, RequestContext.Internal);
        var policy = JsonNode.Parse(document)!;
        var statements = policy["Statement"]!.AsArray();
        foreach (var statement in statements)
            ActionsOf(statement).RemoveAll(action => !Keeps((string)action!, (string)statement!["Resource"]!));
        statements.RemoveAll(statement => ActionsOf(statement).Count == 0);
        return statements.Count == 0 ? null : policy.ToJsonString();

        bool Keeps(string action, string resource) => resource == GraphNames.OwnArn
            ? !Delegation.MayDeny(Delegation.OwnStatements(role), role, action, resource)
            : Delegation.AllowsAll(role, action, resource);

        static JsonArray ActionsOf(JsonNode? statement) => statement!["Action"]!.AsArray();
    }

    /// <summary>A role that cannot be assumed denies everything.</summary>
    static Principal SessionOf(TableTransaction tx, VersionRole held)
    {
        var name = held.Function.Split(':')[^1];
        try
        {
            return Roles.Assume(tx, held.Role, Service, held.Function, name);
        }
        catch (Refusal refusal) when (refusal.Code == Refusal.Denied)
        {
            return new(Principal.NameOfSession(held.Role.Name, name), "", held.Role.Serial)
            {
                Held = [new($"the unusable execution role ({refusal.Message})", DenyAll)],
            };
        }
    }
}

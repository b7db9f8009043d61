using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>Issues temporary credentials for roles.</summary>
static class StsService
{
    public const int DefaultSeconds = 3_600, SecondsMax = 43_200;

    const int SecondsMin = 900;

    public static JsonObject Run(TableTransaction tx, Input input, string action)
        => action == "AssumeRole" ? AssumeRole(tx, input) : throw Refusal.UnknownAction(action);

    static JsonObject AssumeRole(TableTransaction tx, Input input)
    {
        input.Accept(nameof(AssumeRole), "RoleArn RoleSessionName DurationSeconds ExternalId");
        var (arn, session) = (input.Required("RoleArn"), input.Name("RoleSessionName", 64, IamCall.Marks));
        var keys = RequestKeys.None.With("sts:RoleSessionName", session)
            .With("sts:ExternalId", input.Text("ExternalId", 1_224));
        if (Roles.Table.FindByArn(tx, arn) is not { } role
            || !tx.Decide(tx.User, Roles.AssumeAction, Roles.Table.ArnOf(tx, role), keys, Roles.TrustOf(role))
                .IsAllowed)
        {
            throw new Refusal(Refusal.Denied, $"sts:AssumeRole on {arn} is not allowed; "
                + "check that the role exists, its trust policy, and the caller's policies");
        }
        var principal = Principals.Of(tx, role, session);
        return new()
        {
            ["Credentials"] = TemporaryKeys.Issue(tx, role, session, Duration(tx, input, role)),
            ["AssumedRoleUser"] = new JsonObject
            {
                ["AssumedRoleId"] = principal.Id,
                ["Arn"] = principal.CallerArn(tx.Account.Number),
            },
        };
    }

    static long Duration(TableTransaction tx, Input input, RoleRow role)
    {
        var seconds = input.Number("DurationSeconds", SecondsMin, SecondsMax) ?? DefaultSeconds;
        if (seconds > DefaultSeconds && Principal.RoleOf(tx.User) is not null)
            throw Input.Wrong("DurationSeconds", $"at most {DefaultSeconds} when one role assumes another");
        return seconds <= role.SessionSecondsMax ? seconds
            : throw Input.Wrong("DurationSeconds", $"at most {role.SessionSecondsMax}, the role's MaxSessionDuration");
    }
}

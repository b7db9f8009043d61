using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Keys;
using QuilActors.Protocols.Services.Mqtt;

namespace QuilActors.Protocols.Services;

/// <summary>Answers an <see cref="AccessQuestion"/> with the methods that authorize real requests. The call is made in
/// the name of the principal in question.</summary>
static class AccessExplanation
{
    /// <returns>For buckets, graphs and functions, which gateways decide, only the principal and the time.</returns>
    public static JsonObject Run(TableTransaction tx, Input input)
    {
        var question = new AccessQuestion(input, tx.Account);
        var principal = tx.RequesterOf(tx.User).Principal ?? throw NoSuch(Principal.Describe(tx.User));
        return question.Service is "s3" or "graph" or "lambda"
            ? new() { ["Signer"] = AccessKeyOwner.Write(principal, ""), ["Now"] = tx.Now }
            : question.Describe(Decide(tx, question));
    }

    static Decision Decide(TableTransaction tx, AccessQuestion question)
    {
        var (resource, policy) = ResourceOf(tx, question);
        if (question.ServicePrincipal is { } service)
        {
            var source = question.Keys.Find("aws:sourcearn")?[0];
            return tx.DecideForService(service, source, question.Action, resource, policy);
        }
        if (question.User is null)
            return new Decision(PolicyDecision.Silent, $"{question.Service} takes only signed requests");
        if (question.Service == "iot")
            return ClientRights.Decide(tx.RequesterOf(tx.User), question.Action, resource, question.Keys);
        return question is { Service: "kms", Resource: not "*" }
            ? new KeyService(tx, default).Decide(resource, question.Name, question.EncryptionContext, question.Keys)
            : tx.Decide(tx.User, question.Action, resource, question.Keys, policy);
    }

    static (string Arn, ResourcePolicy? Policy) ResourceOf(TableTransaction tx, AccessQuestion question)
    {
        if (question.Service != "sts")
            return (question.Resource, null);
        var name = question.Path.Split('/')[^1];
        var role = Roles.Table.Find(tx, name) ?? throw NoSuch($"role {name}");
        return (Roles.Table.ArnOf(tx, role), Roles.TrustOf(role));
    }

    static Refusal NoSuch(string what) => new("NoSuchEntity", $"there is no {what}");
}

using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>Dispatches the operations of IAM.</summary>
static class IamService
{
    public static JsonObject Run(TableTransaction tx, Input input, string action)
    {
        var call = new IamCall(tx, input, action);
        input.Reject("limit the user or role with a Deny statement instead", "PermissionsBoundary");
        return new UserCalls(call).Run() ?? new AccessKeyCalls(call).Run() ?? new GroupCalls(call).Run()
            ?? new RoleCalls(call).Run() ?? new PolicyCalls(call).Run() ?? throw Refusal.UnknownAction(action);
    }
}

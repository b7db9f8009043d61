using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Issues sessions of the execution role to functions that run as processes.</summary>
static class FunctionSessions
{
    public const string Operation = "IssueFunctionSession";

    public static readonly TimeSpan Lifetime = TimeSpan.FromHours(12);

    /// <summary>The response has the credentials as in AssumeRole, and is empty if the version has no role.</summary>
    public static Call Issue(DeployedApp app)
        => Call.Of(Call.Inner, Operation, new() { ["Serial"] = app.Serial, ["Version"] = app.Version }).Idempotent();

    public static JsonObject Run(TableTransaction tx, Input input)
    {
        var app = AppRows.Require(tx, input.RequiredNumber("Serial", 1, long.MaxValue));
        var version = AppRows.Version(tx, app.Serial, (int)input.RequiredNumber("Version", 1, int.MaxValue));
        var manifest = AppRows.Manifest(tx, app.Serial, version.Number);
        if (!manifest.IsProcessFunction || version.Role is not { } held)
            return [];
        Roles.Assume(tx, held.Role, ExecutionRoles.Service, held.Function, manifest.FunctionName);
        // A session that the node took for itself would end when the root key is replaced.
        return tx.RunAs(AppNames.User(app.Name), () => TemporaryKeys.Issue(
            tx, Roles.Table.Find(tx, held.Role.Serial)!, manifest.FunctionName, (long)Lifetime.TotalSeconds));
    }
}

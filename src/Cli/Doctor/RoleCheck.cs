using System.Text.Json.Nodes;
using QuilActors.Cli.Os;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Cli.Doctor;

/// <summary>Names the exceptions to the rule that an unknown role gives no rights.</summary>
static class RoleCheck
{
    const string Check = "roles";
    const int NamesMax = 10;

    /// <returns>Null if the node cannot tell; other checks report why.</returns>
    public static async Task<Finding?> RunAsync(NodeLayout node, TimeSpan timeout, CancellationToken cancel)
    {
        using var admin = AdminClient.ForSocket(node.AdminSocket, timeout);
        var route = ServiceRoutes.Call.With(ServiceRoutes.Service, "scheduler")
            .With(ServiceRoutes.Action, ScheduleRoles.ListExceptions);
        var (schedules, page) = (new List<string>(), new JsonObject());
        try
        {
            do
            {
                using var body = new StringContent($"{new JsonObject { ["NextToken"] = (string?)page["NextToken"] }}");
                page = await admin.CallAsync(route, body, ServiceJson.Default.JsonObject, cancel);
                schedules.AddRange(page["Schedules"]!.AsArray().Select(name => $"{name}"));
            }
            while (page["NextToken"] is not null);
        }
        catch (CliException)
        {
            return null;
        }
        return Of(schedules, (bool)page["AcceptsPlaceholders"]!);
    }

    internal static Finding Of(IReadOnlyList<string> schedules, bool acceptsPlaceholders)
    {
        var rule = acceptsPlaceholders ? "the network has never had a role, so schedules accept a placeholder role"
            : "unknown roles are refused";
        var names = string.Join(", ", schedules.Take(NamesMax))
            + (schedules.Count > NamesMax ? $" and {schedules.Count - NamesMax} more" : "");
        return schedules.Count == 0 ? Finding.Good(Check, rule) : Finding.Warning(Check,
            $"{rule}; stored schedules with an unknown role send with the rights of whoever saved them: {names}",
            "save each with the ARN of an existing role: aws scheduler update-schedule");
    }
}

using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Schedules;

/// <summary>Resolves the role that a schedule names. An unknown one is refused, with two exceptions for programs that
/// pass a placeholder: the schedule is already stored with it, or the network has never had a role.</summary>
static class ScheduleRoles
{
    /// <summary>The operation with which <c>quil doctor</c> finds the schedules that use an exception.</summary>
    public const string ListExceptions = "ListRoleExceptions";

    const int SchedulesPerPage = 2_000;

    /// <summary>The response to <see cref="ListExceptions"/> from a table that was never used.</summary>
    public static JsonObject OfEmptyTable() => Describe(acceptsPlaceholders: true, [], null);

    /// <summary>The role with which a schedule sends; null if it sends as the caller.</summary>
    public static PassedRole? Resolve(TableTransaction tx, string? arn, string group, ScheduleRow? old)
    {
        if (arn is not null
            && Roles.Pass(tx, arn, Firing.ServicePrincipal, ScheduleGroups.ArnOf(tx, group)) is { } role)
            return role;
        var isUnchanged = old is not null && ArnOf(old) == arn;
        // A deleted role must not give a schedule the rights of whoever saves it next.
        if (isUnchanged && old?.Role is { } deleted)
            return deleted;
        // A schedule would outlive the session of a role.
        if (Principal.RoleOf(tx.User) is not null || (arn is not null && !isUnchanged && Roles.Table.WasEverUsed(tx)))
            throw Input.Wrong($"RoleArn '{arn}'", "the ARN of an existing role; `aws iam list-roles` shows them");
        if (old?.Role is { } removed)
            Roles.AuthorizeRemoval(tx, removed, Firing.ServicePrincipal);
        return null;
    }

    /// <summary>A page covers a fixed number of schedules, so it can be empty without being the last.</summary>
    public static JsonObject Exceptions(TableTransaction tx, Input input)
    {
        tx.Authorize("scheduler:ListSchedules", Firing.ArnOf(tx, "*/*"));
        var (page, next) = tx.Page<ScheduleRow>(ScheduleRow.Prefix, input.Text("NextToken"), SchedulesPerPage);
        return Describe(!Roles.Table.WasEverUsed(tx), page.Where(one => one.Role is null && ArnOf(one) != null), next);
    }

    static string? ArnOf(ScheduleRow schedule) => Input.Parse(schedule.Target).Text("RoleArn");

    static JsonObject Describe(bool acceptsPlaceholders, IEnumerable<ScheduleRow> schedules, string? next) => new()
    {
        ["AcceptsPlaceholders"] = acceptsPlaceholders,
        ["Schedules"] = schedules.ToJson(one => one.Path),
        ["NextToken"] = next,
    };
}

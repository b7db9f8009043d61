using System.Text;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Mqtt;
using QuilActors.Protocols.Services.Schedules;

namespace QuilActors.Protocols.Services.Iam;

/// <summary>The stored state of other services that depends on principals and their rights.</summary>
static class Dependents
{
    public static void OnUserChanged(TableTransaction tx, string user) => SessionRights.OnChanged(tx, user);

    public static void OnGroupChanged(TableTransaction tx) => SessionRights.OnChanged(tx, null);

    public static void OnRoleChanged(TableTransaction tx, string role)
    {
        SessionRights.OnChanged(tx, Principal.NameOfRole(role));
        FunctionRoles.OnRoleChanged(tx, role);
    }

    /// <summary>For a managed policy that is attached to these roles, and possibly to users and groups.</summary>
    public static void OnPolicyChanged(TableTransaction tx, IEnumerable<string> roles)
    {
        SessionRights.OnChanged(tx, null);
        foreach (var role in roles)
            FunctionRoles.OnRoleChanged(tx, role);
    }

    /// <summary>Describes something that would end if the user had another name; null if there is nothing.</summary>
    public static string? BoundToName(TableTransaction tx, UserRow user)
    {
        if (tx.Rows.CountUnder(BrokerRows.SessionsOf(user.Name)) > 0)
            return "an MQTT session";
        // Searching the bytes avoids parsing every schedule.
        var quoted = Encoding.UTF8.GetBytes($"\"{user.Name}\"");
        return tx.Rows.Under(ScheduleRow.Prefix).Where(row => row.Value.AsSpan().IndexOf(quoted) >= 0)
            .Select(tx.Read<ScheduleRow>).Where(one => one.User == user.Name && one.UserSerial == user.Serial)
            .Select(one => $"the schedule {one.Name}").FirstOrDefault();
    }
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for the maintenance of PostgreSQL. Each of its scripts appends a record with its major version
/// and password, and a server must find its own in the last one.</summary>
static class SimPostgres
{
    public const int FirstMajor = 17;

    const string Prefix = "pg";

    public static StackService Service(string program, int major = FirstMajor)
    {
        var image = SimServices.Of("", program).Image!;
        return AddOns.Named("postgres") with
        {
            Image = image with { Environment = new Dictionary<string, string> { ["PG_MAJOR"] = $"{major}" } },
            Health = null,
        };
    }

    public static void AddScripts(SimApps apps) => apps.Processes.Programs["sh"] = async step =>
    {
        apps.DatabaseOf(step).Append(RecordOf(step));
        await step.SleepAsync(1);
        return 0;
    };

    /// <returns>Null if the server can open its data.</returns>
    public static string? FindMismatch(SimApps apps, SimInstance server)
    {
        var last = apps.DatabaseOf(server).Records.Split(' ')
            .LastOrDefault(static one => one.StartsWith(Prefix, StringComparison.Ordinal))
            ?? RecordOf($"{FirstMajor}", SimVolumeFile.Password);
        return last == RecordOf(server) ? null : $"the server {RecordOf(server)} got the data of {last}";
    }

    static string RecordOf(SimInstance process)
        => RecordOf(process.Spec.Environment["PG_MAJOR"], process.Spec.Environment["POSTGRES_PASSWORD"]);

    static string RecordOf(string major, string password) => $"{Prefix}{major}:{password}";
}

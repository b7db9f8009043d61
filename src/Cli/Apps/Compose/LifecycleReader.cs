using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Reads when a service starts, counts as healthy, restarts and stops.</summary>
static class LifecycleReader
{
    /// <param name="all">The section <c>services</c>.</param>
    /// <param name="active">The names of the services that run.</param>
    public static StackService Apply(StackService settings, Field all, IReadOnlyCollection<string> active)
    {
        var service = all[settings.Name];
        var (policy, most) = ReadRestart(service["restart"], service["deploy"]["restart_policy"]);
        return settings with
        {
            DependsOn = ReadDependencies(service, active, all),
            Health = ReadHealth(service["healthcheck"]),
            Restart = policy,
            RestartsMax = most is 0 ? null : most,
            HasInit = service["init"].Bool() == true,
            StopSignal = service["stop_signal"].NonEmpty(),
            StopGrace = ReadGrace(service["stop_grace_period"]),
        };
    }

    public static bool HasNoReplicas(Field service)
        => (service["scale"].Number() ?? service["deploy"]["replicas"].Number()) == 0;

    static TimeSpan? ReadGrace(Field period)
    {
        var grace = period.Duration();
        if (grace is null || grace <= StackRules.StopGraceMax)
            return grace;
        period.Warn($"is shortened to the limit of {StackRules.StopGraceMax.TotalMinutes} minutes");
        return StackRules.StopGraceMax;
    }

    static (RestartPolicy? Policy, int? Most) ReadRestart(Field restart, Field deployed)
    {
        const string Expected = "no, always, unless-stopped or on-failure";
        var own = restart.Parse(Expected, ParseRestart);
        return !deployed.IsSet ? (own?.Policy, own?.Most)
            : (deployed["condition"].Parse(Expected, ParseRestart)?.Policy ?? RestartPolicy.Always,
                deployed["max_attempts"].Number());
    }

    static (RestartPolicy Policy, int? Most)? ParseRestart(string text) => text.Split(':') switch
    {
        ["no" or "none" or "false"] => (RestartPolicy.No, null),
        ["always" or "unless-stopped" or "any"] => (RestartPolicy.Always, null),
        ["on-failure"] => (RestartPolicy.OnFailure, null),
        ["on-failure", var count] when int.TryParse(count, CultureInfo.InvariantCulture, out var most)
            => (RestartPolicy.OnFailure, most),
        _ => null,
    };

    static List<ServiceDependency> ReadDependencies(Field service, IReadOnlyCollection<string> active, Field all)
    {
        var found = new List<ServiceDependency>();
        foreach (var (name, entry) in service["depends_on"].Entries())
        {
            var condition = entry["condition"]
                .Parse("service_started, service_healthy or service_completed_successfully", ParseCondition);
            Add(entry, new(name, condition ?? DependencyCondition.Started,
                IsOptional: entry["required"].Bool() == false, Restarts: entry["restart"].Bool() == true));
            entry.Done();
        }
        foreach (var (name, _) in NetworkReader.LinksOf(service))
            Add(service["links"], new(name, Restarts: true));
        return [.. found.DistinctBy(static one => one.Service)];

        void Add(Field entry, ServiceDependency dependency)
        {
            if (active.Contains(dependency.Service))
                found.Add(dependency);
            else if (!dependency.IsOptional && !HasNoReplicas(all[dependency.Service]))
                entry.Refuse($"there is no service '{dependency.Service}', or its profile is not active");
        }
    }

    static DependencyCondition? ParseCondition(string text) => text switch
    {
        "service_started" => DependencyCondition.Started,
        "service_healthy" => DependencyCondition.Healthy,
        "service_completed_successfully" => DependencyCondition.Completed,
        _ => null,
    };

    static HealthCheck? ReadHealth(Field health)
    {
        var check = new HealthCheck(ReadTest(health["test"]))
        {
            Interval = health["interval"].Duration(),
            Timeout = health["timeout"].Duration(),
            StartPeriod = health["start_period"].Duration(),
            StartInterval = health["start_interval"].Duration(),
            Retries = health["retries"].Number(),
        };
        var isDisabled = health["disable"].Bool() == true;
        health.Done();
        return isDisabled ? new([]) : health.IsSet ? check : null;
    }

    static string[]? ReadTest(Field test)
    {
        if (!test.IsList)
            return test.NonEmpty() is { } line ? AppProcess.Shell(line) : null;
        switch (test.Texts())
        {
            case []:
                return null;
            case ["NONE", ..]:
                return [];
            case ["CMD", _, ..] words:
                return [.. words.Skip(1)];
            case ["CMD-SHELL", var line, .. var arguments]:
                return [.. AppProcess.Shell(line), .. arguments];
            default:
                test.Refuse("must be NONE, or begin with CMD or CMD-SHELL and a command");
                return null;
        }
    }
}

using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The limits of process apps, and who may deploy them.</summary>
static class ProcessRules
{
    public const int InstancesPerNodeMax = 64, InstancesPerAppMax = 64, OneOffsMax = 8, WaitingRequestsMax = 1_024;

    /// <summary>A running instance is restarted after this many failed health checks in a row.</summary>
    public const int FailedChecksMax = 3;

    public static readonly TimeSpan StartMax = TimeSpan.FromSeconds(60), ReleaseMax = TimeSpan.FromMinutes(15);

    public static readonly TimeSpan RolloutMax = TimeSpan.FromMinutes(30);

    /// <summary>For a rollout that copies all data of a database server.</summary>
    public static readonly TimeSpan UpgradeMax = TimeSpan.FromHours(4);

    public static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(10);

    /// <summary>How long open requests may delay a stop. The short time applies if new requests wait meanwhile:
    /// with a database, after a failure, or when the node stops.</summary>
    public static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(30), ShortDrainMax = TimeSpan.FromSeconds(5);

    /// <summary>From SIGTERM to SIGKILL for a service of a Compose file, and for any process when its node stops.
    /// </summary>
    public static readonly TimeSpan TerminateMax = TimeSpan.FromSeconds(10);

    public static TimeSpan LimitOf(Maintenance? rollout)
        => rollout?.Kind == MaintenanceKind.Upgrade ? UpgradeMax : RolloutMax;

    /// <summary>The setting that needs <see cref="ChainLevel.Defaults"/>; null if there is none.</summary>
    public static string? NewSettingOf(AppManifest manifest) => manifest.Process switch
    {
        _ when manifest.Triggers.Any(static one => one.TimeZone is not null) => "a schedule's time-zone",
        { IsJava: true } => "a Java build",
        { HasOnlyAddOns: true } => "--no-code",
        { Scratch: not null } => "scratch",
        { StopTime: not null } => "process.stop-time",
        { Instances: > 1, IsStateful: true } => "process.instances beside a service",
        { Volumes: { } kept } when kept.Contains(ProcessSpec.AppPath) => $"the volume {ProcessSpec.AppPath}",
        var process when AddOns.In(process).Any(static one => one.Environment.ContainsKey(PostgresServer.DataVariable))
            => "that image of PostgreSQL",
        _ => manifest.Http.NewSetting(),
    };

    /// <summary>Processes share the node's kernel, so only an administrator may choose their code.</summary>
    public static void RequireMayDeploy(TableTransaction tx)
    {
        // The star alone would also match a statement with NotAction.
        if (tx.User != Call.Root && !(Allows("*") && Allows("iam:PutUserPolicy")))
        {
            throw new Refusal(Refusal.Denied, "only administrators may deploy code that runs as a process; "
                + "use the root key, or a user with the policy AdministratorAccess");
        }

        bool Allows(string action) => Delegation.AllowsAll(tx.RequesterOf(tx.User), action, "*");
    }

    /// <summary>Validates the arguments of <c>quil app scale</c>, and records them.</summary>
    public static ProcessPlan Scale(ProcessPlan plan, AppProcess process, IReadOnlyDictionary<string, int> counts)
    {
        foreach (var (type, count) in counts)
        {
            if (!process.Types().Contains(type))
            {
                plan = ScaleService(plan, process, type, count);
                continue;
            }
            if (count is < 0 or > InstancesPerAppMax)
                throw Input.Wrong($"the count of {type}", $"0 to {InstancesPerAppMax}");
            if (type == process.MainType && count > 1 && WhyOnlyOne(process) is { } reason)
                throw Input.Wrong($"the count of {type}", $"0 or 1, because {reason}");
        }
        var scale = plan.Scale.SetItems(counts.IntersectBy(process.Types(), one => one.Key));
        plan = plan with { Scale = scale, IsAsleep = false, Declines = [] };
        return process.Types().Sum(type => CountOf(type, plan, process)) <= InstancesPerAppMax ? plan
            : throw new Refusal(Refusal.OverLimit, $"an app may have at most {InstancesPerAppMax} instances");
    }

    /// <returns>Null if the app can have several instances of its main type.</returns>
    public static string? WhyOnlyOne(AppProcess process) => !process.IsStateful || process.MayRollCode ? null
        : (process with { Idle = null }).MayRollCode ? "an app with process.idle sleeps together with its services"
        : "one instance holds the database or volume";

    /// <summary>Disables a service of the stack with a count of 0, and enables it with 1.</summary>
    public static ProcessPlan ScaleService(ProcessPlan plan, AppProcess process, string service, int count)
    {
        var names = process.Stack?.Services.Select(one => one.Name).ToList() ?? [];
        var name = names.Find(one => one.Equals(service, StringComparison.OrdinalIgnoreCase)) ?? throw Input.Wrong(
            $"the process type {AppPaths.Quote(service)}", string.Join(" or ", process.Types().Union(names)));
        if (count is not (0 or 1))
            throw Input.Wrong($"the count of {name}", "0 or 1, because a service has one instance");
        var others = (plan.DisabledServices ?? []).Remove(name);
        return plan with { DisabledServices = count == 0 ? others.Add(name) : others.IsEmpty ? null : others };
    }

    /// <summary>Why waiting for an instance is pointless; null if one may soon be ready.</summary>
    public static string? Outage(DeployedApp app, bool needsWeb = true)
    {
        if (app is not { IsDisabled: false, Plan: { } plan, Manifest.Process: { } process }
            || (needsWeb && !process.HasWeb))
            return "the app is disabled, or has no web process";
        if (plan.Rollout is not null)
            return null;
        if (plan.Live is not { } live)
            return "no version of the app has started; deploy it again";
        if (CountOf(process.MainType, plan, process) == 0 && (needsWeb || !live.RollsCode))
            return $"the app is scaled to 0; run `quil app scale {app.Name} {process.MainType}=1`";
        // Code that runs beside its services does not start without them.
        var isOfWeb = needsWeb && live.RollsCode && plan.Primary() is { } primary && !IsDown(primary);
        var main = plan.Instances.FindAll(one => (isOfWeb ? one.IsWeb : one.IsMain) && one.Goal != InstanceGoal.Stop);
        return main.Count == 0 || !main.TrueForAll(IsDown) ? null
            : main[0].IsStranded ? $"its host is lost, and the pool {live.Pool} has no other for it; see `quil host ls`"
            : main[0].Status.Error ?? InstancePlacement.Problem(plan, live);

        static bool IsDown(AppInstance one) => one.Member is null || one.IsStranded
            || (one.State == InstanceState.Crashed && InstanceBackoff.IsCrashLoop(one.Status));
    }

    /// <summary>The plan must have fewer than <see cref="OneOffsMax"/> of these.</summary>
    /// <param name="generation">Null for the live one.</param>
    public static AppInstance NewOneOff(ProcessPlan plan, long id, long now, Generation? generation = null)
    {
        var taken = plan.Instances.Where(one => one.IsOneOff).Select(one => one.Number);
        var number = Enumerable.Range(1, OneOffsMax).Except(taken).First();
        return new(id, generation ?? plan.Live!, AppProcess.RunType, number) { Since = now };
    }

    /// <summary>The number of instances of a type while the app runs.</summary>
    public static int CountOf(string type, ProcessPlan plan, AppProcess process)
    {
        var main = plan.Scale.GetValueOrDefault(process.MainType, process.Instances ?? 1);
        var holdsData = process.IsStateful && plan.Live?.RollsCode != true;
        if (type == process.MainType)
            return holdsData ? Math.Min(main, 1) : main;
        var usual = WorkerTypes.IsTask(type) && type != process.Types().First() ? 0 : 1;
        return holdsData && main == 0 ? 0 : plan.Scale.GetValueOrDefault(type, usual);
    }
}

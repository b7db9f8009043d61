using QuilActors.Protocols.Rollback;

namespace QuilActors.Protocols.Admin;

/// <summary>Defines a node's health for status, doctor, probes, metrics and the dashboard. A fault takes the node out
/// of a load balancer, so a problem that affects all nodes while they still serve, such as a lost block, is only a
/// warning.</summary>
static class HealthModel
{
    public const string Startup = "startup", Chain = "chain", Component = "component", Membership = "membership",
        Quorum = "quorum", Shards = "shards", Services = "services", Learner = "learner", Clock = "clock",
        Disk = "disk", Blocks = "blocks", Repairs = "repairs", Finality = "finality", Proofs = "proofs",
        Release = "release", Apps = "apps", Storage = "storage";

    public const string Certificate = "certificate", Audit = "audit", Backup = "backup";

    public const string Settings = "settings", Token = "token";
    public const string Ports = "ports", Failover = "failover", Limits = "limits";
    public const string Notify = "notify", Dns = "dns", Logs = "logs", Hosts = "hosts";

    public static readonly IReadOnlyList<string> Checks =
    [
        Startup, Chain, Component, Membership, Quorum, Shards, Services, Learner, Clock, Disk, Blocks, Repairs,
        Finality, Proofs, Release, Apps, Storage, Certificate, Audit, Backup, Settings, Token, Ports, Failover, Limits,
        Notify, Dns, Logs, Hosts,
    ];

    public static readonly TimeSpan RepairWindow = TimeSpan.FromHours(1), ProofWindow = TimeSpan.FromMinutes(5);

    const int FreePercentMin = 5, FreePercentLow = 10, MissedProofsMin = 20;
    const string SeeLog = "see `quil log`", SeePeers = "see `quil node peers` and `quil log`";

    /// <summary>An ordinary election is not a fault, since requests wait for it.</summary>
    static readonly TimeSpan ElectionMax = TimeSpan.FromSeconds(5);
    static readonly TimeSpan LagMax = TimeSpan.FromSeconds(30), HeadAheadMax = TimeSpan.FromMinutes(1);

    /// <summary>Compaction and the sweeper ordinarily take less.</summary>
    static readonly TimeSpan CompactionWaitMax = TimeSpan.FromMinutes(2), SweeperLagMax = TimeSpan.FromMinutes(15);

    /// <summary>Adds the health to a status, and lists what is broken among its degraded parts.</summary>
    public static NodeStatus Apply(NodeStatus status, HealthFacts facts)
    {
        HealthIssue[] issues = [.. OfNode(status, facts).Concat(OfReplication(status, facts))
            .Concat(OfStorage(facts)).Concat(facts.CertificateIssues).OrderBy(static issue => !issue.IsFault)];
        // The status has fields of its own for these, or they are ordinary states.
        var broken = Array.FindAll(
            issues, static issue => issue.Check is not (Startup or Chain or Component or Membership or Finality));
        return status with
        {
            Health = new NodeHealth(issues),
            Final = status.Final is { Reason: "" } final && IsolationOf(facts) is { } reason
                ? final with { Reason = reason } : status.Final,
            Redundancy = new(facts.ActiveMembers, facts.ActiveMembers - facts.Unreachable.Count - facts.Uncounted),
            Degraded = [.. status.Degraded, .. broken.Select(static issue => $"{issue.Check}: {issue.Message}")],
        };
    }

    /// <summary>A node in a minority gets no frames, so finality never looks late to it.</summary>
    /// <returns>Null if it reaches a majority.</returns>
    public static string? IsolationOf(HealthFacts facts)
        => facts.ActiveMembers - facts.Unreachable.Count is var present and > 0 && present <= facts.ActiveMembers / 2
            ? $"this node reaches only {present} of {facts.ActiveMembers} members: waiting for "
                + string.Join(", ", facts.Unreachable)
            : null;

    public static HealthIssue OlderRelease(IEnumerable<string> members) => Warning(Release,
        $"an older release runs on {string.Join(", ", members)}, and cannot work with this network",
        "upgrade all members to the same release");

    public static HealthIssue LostMachine(string name) => new(Failover, IsFault: false,
        $"the machine {name} did not answer, and was dropped from the cluster in the last hour",
        "start it again, unless it is gone for good; see `quil cluster ls`")
    { Subject = name };

    /// <summary>Whether visitors should go elsewhere. Apps still answer with a full disk, read-only storage, or a
    /// closed port that is not for HTTP, and all servers tend to have those faults at once.</summary>
    public static bool StopsVisitors(HealthIssue issue)
        => issue is { IsFault: true, Subject: null, Check: not (Disk or Storage) };

    /// <summary>Whether a disk has so little space that the health warns of it.</summary>
    public static bool IsLow((long Free, long Total) disk)
        => disk.Total > 0 && disk.Free * 100 <= disk.Total * FreePercentLow;

    static bool IsCurrent(NodeStatus status) => status.Phase is NodePhase.Following or NodePhase.Leading;

    static IEnumerable<HealthIssue> OfNode(NodeStatus status, HealthFacts facts)
    {
        var phase = status.PhaseReason.Length > 0 ? $"{status.Phase}: {status.PhaseReason}" : $"{status.Phase}";
        if (status.ClockIsOff || facts.IsClockDisputed)
            yield return Fault(Clock, $"Clock: {status.Clock}", "synchronise the clock: timedatectl set-ntp true");
        else if (facts.HeadAhead > HeadAheadMax)
            yield return Warning(Clock, "the newest frame is dated in the future, so payments, schedules and "
                + $"membership changes wait for another {(long)facts.HeadAhead.TotalMinutes} min",
                "check the clocks; if they were ahead and are right now, wait: `quil status -w`");
        if (status.Degraded.Count > 0)
            yield return Fault(Component, phase, SeeLog);
        else if (!IsCurrent(status) && status.Phase != NodePhase.Degraded)
            yield return Fault(Chain,
                phase + (status.FramesBehind > 0 ? $" ({status.FramesBehind} frames behind)" : ""),
                "wait until it has caught up: `quil status -w`");
        else if (!IsCurrent(status) && !(status.ClockIsOff && status.PhaseReason == $"Clock: {status.Clock}"))
            yield return Fault(Chain, phase, SeePeers);
        if (IsCurrent(status) && status.Final is { Reason.Length: > 0 } final && final.Reason != IsolationOf(facts))
            yield return Warning(Finality, $"finality is delayed: {final.Reason}", "see `quil shard members`");
        if (facts.AppsProblem is { } problem)
            yield return Warning(Apps, problem, "check this machine's free memory and disk space; " + SeeLog);
        foreach (var issue in facts.PortIssues.Concat(facts.AppIssues).Concat(facts.Lifetime.Warnings()))
            yield return issue;
        if (facts.LogProblem is { } unstored)
            yield return Warning(Logs, $"logs cannot be stored: {unstored}", "check this machine's disk; " + SeeLog);
        else if (facts.LogExportProblem is { } unsent)
            yield return Warning(Logs, unsent, "check the collector and quil.logs.endpoint within an hour");
        if (facts.AuditProblem is { } unwritten)
            yield return Warning(Audit, unwritten, "check the disk space and the other members; " + SeeLog);
        foreach (var issue in facts.SettingsIssues.Concat(facts.AlertIssues))
            yield return issue;
        if (facts.ReplacedLibrary is { } library)
            yield return Warning(Release, $"a restart is due, because an update has replaced {library}",
                "restart one server at a time with `systemctl restart 'quil@*'`, and wait until it is ready again");
        if (facts.TokenExpires is { } end)
            yield return Warning(Token, $"an admin token expires on {end:u}", "find it in `quil admin-token ls`, "
                + "replace it with `quil admin-token create`, and end it with `quil admin-token revoke`");
        var (accepted, missed) = facts.RecentProofs;
        // With many members or long slots, a node has only a few turns in the window.
        if (missed >= Math.Min(MissedProofsMin, ProofWindow / facts.ProofInterval / 2) && missed > accepted)
            yield return Warning(Proofs, $"{missed} of the last {missed + accepted} storage proofs were missed",
                "check the load on the processor, the disk and the network");
    }

    static IEnumerable<HealthIssue> OfReplication(NodeStatus status, HealthFacts facts)
    {
        var (members, present) = (facts.ActiveMembers, facts.ActiveMembers - facts.Unreachable.Count);
        var absent = string.Join(", ", facts.Unreachable);
        var removal = RemovalOf(facts.Unreachable);
        var hasQuorum = members == 0 || present > members / 2;
        if (!hasQuorum)
            yield return Fault(Quorum, $"no quorum: {present} of {members} members are here, {members / 2 + 1} are "
                + "needed", $"bring back {absent}, or check this machine's network"
                + ((members, present) is (2, 1) ? removal : ""));
        else if (present < members)
            yield return Warning(Quorum, $"{present} of {members} members are reachable{CompactionOf(facts)}",
                $"bring back {absent}{removal}");
        if (facts.Evicted.Count > 0 && IsCurrent(status) && string.Join(", ", facts.Evicted) is var evicted)
            yield return Warning(Quorum, $"evicted after a long absence, and still unreachable: {evicted}",
                $"bring back {evicted}{RemovalOf(facts.Evicted)}, and update the DNS records");
        if (facts.OlderMembers.Count > 0)
            yield return OlderRelease(facts.OlderMembers);
        // A node that catches up may not have reached the frame in which it joined.
        if (facts.IsOutsider && IsCurrent(status))
        {
            yield return Fault(Membership, "this node is not a member, so it serves no data", "`quil shard join`");
            yield break;
        }
        if (facts.State.Learners is not StateParts.None and var parts)
            yield return new(Learner, facts.State.IsLearner(StateParts.Shards | StateParts.Table),
                $"catching up as a learner ({$"{parts}".ToLowerInvariant()}): {facts.State.Reason}",
                "keep all other members running until it has caught up");
        var behind = $"{facts.LagBatches} batches behind the other members{facts.CatchUp.Text}";
        if (facts.ReadFailure is { } failure && hasQuorum)
            yield return Fault(Shards, facts.LagBatches > 0 ? $"writes and queries wait: this node is {behind}"
                : $"consistent reads fail: {failure}", SeePeers);
        else if (facts.IsStarting)
            yield return Fault(Startup, "the shards are starting", "wait; if it lasts, " + SeeLog);
        else if (facts.Lag > LagMax)
            yield return Warning(Shards, $"replication lags by {(long)facts.Lag.TotalSeconds} s, {behind}", SeePeers);
        if (facts.Leaderless > ElectionMax)
            yield return Fault(Services, "the services table has no leader: queues, keys and MQTT are unavailable",
                "a majority of the members must be running and caught up; " + SeeLog);
        else if (facts.TableProblem is { } full)
            yield return Warning(Services, full, "consume or purge messages; see `quil queue ls`");
    }

    static IEnumerable<HealthIssue> OfStorage(HealthFacts facts)
    {
        var (free, total) = facts.Disk;
        if (IsLow(facts.Disk))
            yield return new(Disk, free * 100 <= total * FreePercentMin,
                $"the disk has {free * 100 / total} % free, more than {FreePercentMin} % are needed",
                "free space on it; see `quil fs df`");
        else if (facts.AppsDisk is var apps && IsLow(apps))
            yield return Warning(Disk, $"the disk of data/apps has {apps.Free * 100 / apps.Total} % free",
                "free space on it or enlarge it; `quil app ps` shows where an app runs meanwhile");
        if (facts.SweeperLag > SweeperLagMax)
            yield return Warning(Disk, $"blocks of deleted objects have waited {(long)facts.SweeperLag.TotalMinutes}"
                + " min for their removal, which delays purges", "check the load on the disk; " + SeeLog);
        if (facts.LostBlocks > 0)
            yield return Warning(Blocks, $"{CountOf(facts.LostBlocks)} lost: no member has an intact copy",
                "`quil fs check` names the objects; upload them again or delete them");
        if (facts.MissingBlocks > 0)
            yield return Warning(Blocks, $"{CountOf(facts.MissingBlocks)} missing or unreadable here, awaiting repair",
                "make sure that all members run and can read their disks; `quil fs check` names the objects");
        if (facts.Fence is { } fence)
            yield return Fault(Storage, fence.Reason, fence.Remedy);
        if (facts.StorageProblems is [var worst, ..])
            yield return Warning(Storage, worst, "see `quil storage status`");
        if (facts.BackupProblem is { } backup)
            yield return Warning(Backup, backup, "see `quil backup status`; `quil backup now` tries again");
        foreach (var issue in facts.Relays.Select(static relay => relay.Warning()).OfType<HealthIssue>())
            yield return issue;
        if (facts.RecentRepairs > 0)
            yield return Warning(Repairs, $"{CountOf(facts.RecentRepairs)} repaired in the last hour",
                "check this node's disk, and run `quil fs check`");
    }

    static string RemovalOf(IEnumerable<string> members)
        => $"; after a permanent loss, run `quil server remove {string.Join(' ', members)}`";

    static string CompactionOf(HealthFacts facts) => facts.Uncompacted.Age < CompactionWaitMax ? ""
        : $"; log compaction has waited for {CatchUpProgress.TextOf(facts.Uncompacted.Age)}, "
            + $"and the log has grown to {((facts.Uncompacted.Bytes - 1) >> 20) + 1} MiB";

    static string CountOf(long blocks) => blocks == 1 ? "1 block" : $"{blocks} blocks";

    static HealthIssue Fault(string check, string message, string fix) => new(check, true, message, fix);

    static HealthIssue Warning(string check, string message, string fix) => new(check, false, message, fix);
}

using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Chooses the member for an instance: the one with the fewest apps, and among equals by rendezvous hashing.
/// Only a member knows its runtimes and free memory, so one that cannot run the instance declines it, and the next in
/// the order is asked.</summary>
static class InstancePlacement
{
    /// <summary>A member that has declined an instance is not asked again for this long.</summary>
    public const int DeclineMs = 30_000;

    static readonly TaggedHash Rank = new("qa/process/home");

    /// <returns>Null if no member can take it now.</returns>
    public static Bytes32? Choose(string app, ProcessPlan plan, AppInstance instance, MemberReach members)
    {
        var declines = plan.Declines.FindAll(one => one.Generation == instance.Generation.Id);
        var declined = declines.Where(one => !one.IsLastResort).Select(one => one.Member);
        if (instance.SharesDatabase)
        {
            var primary = plan.MainInstances().FirstOrDefault(main => main.Generation == instance.Generation);
            return primary?.Member is { } home && !declined.Contains(home) ? home : null;
        }

        // No member gets more than an even share, so the instances are spread again when a lost member returns.
        var siblings = plan.Instances.FindAll(one
            => one.Generation == instance.Generation && one.Type == instance.Type && one.Goal != InstanceGoal.Stop);
        // On the machine of its services, code reaches them without a tunnel.
        var services = !instance.IsBesideServices ? null : plan.Instances
            .FindLast(one => one is { OwnsLog: true, Goal: not InstanceGoal.Stop, Member: not null })?.Member;
        return (
            from member in members.Reachable.Except(declined)
            where !plan.IsCandidate(instance) || member == (plan.Rollout!.TakesFiles?.Member ?? member)
            let load = siblings.Count(one => one.Member == member)
            where instance.IsOneOff || load * members.Count < siblings.Count
            let isDrained = members.Drained.Contains(member)
            where !isDrained || instance.IsOneOff || siblings.TrueForAll(one => one.Member is null)
            let hasFiles = member == services
                || ((instance.IsMain || instance.IsOneOff) && plan.LastMembers.Contains(member))
            let isLastResort = declines.Exists(one => one.Member == member) || members.Leaving.Contains(member)
            let isStandby = member == plan.Standby?.Member
            let isPreferred = instance.OwnsLog && member == members.Preferred
            orderby isLastResort, isDrained, load, hasFiles descending, isStandby descending, isPreferred descending,
                members.AppsOn(member), RankOf(member, app, instance.Type)
            select (Bytes32?)member).FirstOrDefault();
    }

    public static Bytes32 RankOf(Bytes32 member, string app, string type)
        => Rank.Of([.. member.ToArray(), .. Encoding.UTF8.GetBytes($"{app}/{type}")]);

    /// <summary>Why an instance of this generation has no member.</summary>
    public static string Problem(ProcessPlan plan, Generation generation)
    {
        var reasons = plan.Declines.Where(one => one.Generation == generation.Id)
            .OrderBy(one => one.Node, StringComparer.Ordinal).GroupBy(one => one.Reason, one => one.Node)
            .Select(nodes => $"{string.Join(", ", nodes)}: {nodes.Key}").ToList();
        if (generation.Pool is { } pool)
        {
            return $"NoMember: no reachable host of the pool {pool} can take it"
                + (reasons.Count == 0 ? "; see `quil host ls`" : $". {string.Join(". ", reasons)}");
        }
        return reasons.Count == 0 ? "NoMember: it waits for a member that is unreachable; see `quil status`"
            : $"NoMember: no reachable member can take it. {string.Join(". ", reasons)}";
    }
}

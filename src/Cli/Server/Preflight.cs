using System.Net;
using QuilActors.Cli.Doctor;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Server;

/// <summary>Judges what was observed about a machine, before anything is changed or ordered.</summary>
static class Preflight
{
    public const string DnsCheck = "dns", PortsCheck = "ports", ClockCheck = "clock", CaCheck = "ca";

    public const string ClockFix = "turn on NTP, as with `timedatectl set-ntp true`";

    /// <summary>Members whose clocks differ by more dispute the time.</summary>
    static readonly TimeSpan ClockErrorMax = TimeSpan.FromSeconds(30);

    /// <summary>An HTTP date has whole seconds, and a server may cache it.</summary>
    static readonly TimeSpan DateErrorMax = TimeSpan.FromSeconds(3);

    /// <summary>The CA may try any address of a name, so each must lead here.</summary>
    /// <param name="own">The addresses that lead to this machine.</param>
    /// <param name="isShared">Other servers may have joined, so one address is enough.</param>
    public static Finding Dns(
        string name, IReadOnlyList<IPAddress> found, IReadOnlyList<IPAddress> own, bool isShared = false)
    {
        var machine = own.Count == 0 ? "this machine" : $"this machine ({string.Join(", ", own)})";
        if (found.Count == 0)
            return Finding.Fault(DnsCheck, $"{name} has no address", $"create an A or AAAA record for {machine}");
        var others = found.Except(own).ToList();
        if (others.Count == 0 || (isShared && found.Any(own.Contains)))
            return Finding.Good(DnsCheck, $"{name} leads to this machine");
        var cause = $"{name} leads to {string.Join(", ", others)}, which is not {machine}";
        if (others.TrueForAll(IPAddress.IsLoopback) && !name.StartsWith('*'))
            return Finding.Warning(DnsCheck, cause, "/etc/hosts probably hides the record; check it from elsewhere");
        return Finding.Fault(DnsCheck, cause, "correct the record, and add other servers only once they have joined; "
            + $"if that address is forwarded here, add --address {others[0]}");
    }

    public static Finding AtMostWarning(Finding finding)
        => finding.Health == Health.Fault ? finding with { Health = Health.Warning } : finding;

    /// <summary>Finds further settings that would defeat the command's options.</summary>
    public static IEnumerable<Finding> Overrides(ServerSettings wanted, NodeSettings node)
        => ServerOverrides.In(node, wanted).Select(static cause
            => Finding.Fault("settings", cause, $"correct it in --set or {ServerHome.SiteFile}"));

    public static Finding Ports(IReadOnlyList<int> taken) => taken.Count == 0
        ? Finding.Good(PortsCheck, "all are free")
        : Finding.Fault(PortsCheck, $"another program listens on port {string.Join(", ", taken)}",
            $"stop and disable it; `ss -ltnp sport :{taken[0]}` names it");

    /// <param name="theirs">The time of another machine, read between two readings of this machine's clock.</param>
    public static Finding Clock(string source, DateTimeOffset before, DateTimeOffset theirs, DateTimeOffset after)
    {
        var (error, side) = theirs < before ? (before - theirs, "ahead of") : (theirs - after, "behind");
        return error <= DateErrorMax ? Finding.Good(ClockCheck, $"agrees with {source}")
            : new(ClockCheck, error > ClockErrorMax ? Health.Fault : Health.Warning,
                $"this machine's clock is {Units.Duration(error)} {side} {source}", ClockFix);
    }
}

using System.Globalization;
using System.Net;
using QuilActors.Hocon;
using QuilActors.Protocols.Machines;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.cluster</c>.</summary>
static class ClusterReader
{
    /// <summary>The next port is used too, so it must also be valid.</summary>
    const int PortMax = 65_534;

    const int CopiesMax = 16;

    /// <returns>Null if no certificate is set, which disables clustering.</returns>
    public static ClusterSettings? Read(HoconReader c, JournalStoreSetting journal, SettingsProblems problems)
    {
        var listen = SettingsLoader.EndPoint(c, "listen", problems);
        if (listen.Port > PortMax)
            problems.Add($"{c.FullPath}.listen", $"must have a port up to {PortMax}: the one after it is used too");
        var join = ReadJoin(c, problems);
        var discovery = c.OneOfOrNull<MachineDiscovery>("discovery")
            ?? (journal == JournalStoreSetting.Postgres ? MachineDiscovery.Database : MachineDiscovery.Seeds);
        if (discovery == MachineDiscovery.Database && journal != JournalStoreSetting.Postgres)
            problems.Add($"{c.FullPath}.discovery", "can be database only with quil.journal.store = postgres");
        if (discovery == MachineDiscovery.Dns && join.Count == 0)
            problems.Add($"{c.FullPath}.join", "must list a host name for DNS discovery, e.g. machines.example:8602");
        var roles = ReadRoles(c, problems);
        if (join.Count > 0 && roles.HasFlag(MachineRoles.Network) && journal != JournalStoreSetting.Postgres)
            problems.Add($"{c.FullPath}.roles", "must be worker to join others: without quil.journal.store = postgres "
                + "only one machine has the journal");
        var certificate = c.PathOrNull("certificate");
        var settings = new ClusterSettings(
            listen, c.TextOrNull("host"), join, discovery, ReadName(c, problems), roles,
            c.Int("copies", 1, CopiesMax), certificate ?? "");
        if (certificate is null && join.Count > 0)
            problems.Add($"{c.FullPath}.certificate", "is needed to join other machines; see quil init --machines");
        c.Done();
        return certificate is null ? null : settings;
    }

    static string? ReadName(HoconReader c, SettingsProblems problems)
    {
        var name = c.TextOrNull("name");
        if (name is not null && (name.Length is 0 or > Machine.NameMax / 2
            || !name.All(static letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_' or '.')))
            problems.Add($"{c.FullPath}.name", "must be 1 to 32 letters, digits, dots, dashes or underscores");
        return name;
    }

    static MachineRoles ReadRoles(HoconReader c, SettingsProblems problems)
    {
        var roles = MachineRoles.None;
        foreach (var text in c.TextList("roles"))
        {
            if (text.ToLowerInvariant() is "network" or "worker")
                roles |= Enum.Parse<MachineRoles>(text, ignoreCase: true);
            else
                problems.Add($"{c.FullPath}.roles", $"'{text}' is not network or worker");
        }
        if (roles == MachineRoles.None)
            problems.Add($"{c.FullPath}.roles", "must list network, worker or both");
        return roles;
    }

    static List<DnsEndPoint> ReadJoin(HoconReader c, SettingsProblems problems)
    {
        var found = new List<DnsEndPoint>();
        foreach (var text in c.TextList("join"))
        {
            if (TryReadHost(text.Trim(), out var host))
                found.Add(host);
            else
                problems.Add($"{c.FullPath}.join", $"'{text}' must be a host with a port, e.g. 10.0.0.2:8602");
        }
        return found;
    }

    static bool TryReadHost(string text, out DnsEndPoint host)
    {
        host = new DnsEndPoint("-", 0);
        var colon = text.LastIndexOf(':');
        if (colon < 1 || !ushort.TryParse(
            text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
            return false;
        var name = text[..colon].Trim('[', ']');
        if (Uri.CheckHostName(name) == UriHostNameType.Unknown)
            return false;
        host = new DnsEndPoint(name, port);
        return true;
    }
}

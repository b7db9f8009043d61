using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Chooses the port to which the URL of a stack leads.</summary>
static class WebChoice
{
    const int ShownMax = 8;

    /// <summary>SQL Server, Oracle, etcd, MySQL, PostgreSQL, CouchDB, Qdrant, Redis, Neo4j, Meilisearch, InfluxDB,
    /// ClickHouse, Cassandra, Elasticsearch, memcached, CockroachDB and MongoDB.</summary>
    static readonly int[] Databases =
    [
        1433, 1521, 2379, 3306, 33060, 5432, 5984, 6333, 6379, 7687, 7700, 8086, 8123, 9042, 9200, 9300, 11211, 26257,
        27017,
    ];

    /// <summary>SSH, mail, DNS, HTTPS, MQTT, AMQP and Kafka.</summary>
    static readonly int[] OtherProtocols = [22, 2222, 25, 465, 587, 993, 53, 443, 1883, 5672, 9092];

    public static bool IsDatabase(int port) => Databases.Contains(port);

    /// <param name="chosen"><c>SERVICE:PORT</c>, a service with one port, <c>none</c>, or null.</param>
    /// <returns>Null if the stack serves no HTTP, or after a refusal.</returns>
    public static ServicePort? Choose(IReadOnlyList<PlannedService> services, string? chosen, Field field)
    {
        if (chosen is "none" or "off")
            return null;
        var parts = chosen?.Split(':', 2, StringSplitOptions.TrimEntries);
        var named = services.Where(one => parts is null || one.Name == parts[0]).ToList();
        if (named is [])
        {
            var names = string.Join(", ", services.Select(static one => one.Name));
            field.Refuse($"the web service '{parts![0]}' is none of {names}");
            return null;
        }
        if (parts is [var name, var number])
        {
            if (ushort.TryParse(number, CultureInfo.InvariantCulture, out var port) && port > 0)
                return new(name, port);
            field.Refuse($"the web port '{number}' is not a number from 1 to {ushort.MaxValue}");
            return null;
        }
        var found = Candidates(named, port => port.IsPublished || parts is not null);
        if (found is not [_] && Declared(named, field) is [_, ..] declared)
            found = declared;
        if (found.Count > 1 && FrontOf(found, named) is { } front)
        {
            field.Warn($"the URL leads to {front}, which depends on the other services with a published port; "
                + $"confirm it with {field.Advice.Flag("--web", $"{front}")}");
            return front;
        }
        if (found is [var only])
        {
            // Beside a site that a proxy serves, a port on loopback is often a tool for administrators.
            if (named.Count == 1 || Candidates(named, static port => port.IsLocal) is [])
                return only;
            field.Refuse($"the URL would lead to {only}, which Docker publishes only on loopback; "
                + $"confirm it with {field.Advice.Flag("--web", $"{only}")}, or name another port with that flag");
            return null;
        }
        var example = found.Concat(Candidates(named, static _ => true)).FirstOrDefault()?.ToString() ?? "SERVICE:PORT";
        var cause = found is [] ? "no published port is likely to serve a site"
            : $"several ports may serve the site ({string.Join(", ", found.Take(ShownMax))})";
        field.Refuse($"{cause}; say where the app's URL leads with {field.Advice.Flag("--web", example)}, "
            + $"or {field.Advice.Flag("--web", "none")}");
        return null;
    }

    /// <summary>The port 80 of a service that depends on all the other candidates, as their proxy does.</summary>
    static ServicePort? FrontOf(List<ServicePort> found, List<PlannedService> services) => found.Find(port
        => port.Port == 80 && found.Except([port]).All(other => services.Single(one => one.Name == port.Service)
            .Settings.DependsOn.Any(needed => needed.Service == other.Service)));

    /// <summary>A template marks its web service with a variable such as <c>SERVICE_FQDN_WEB_8080</c>. Other services
    /// may list that variable only to learn the address.</summary>
    static List<ServicePort> Declared(List<PlannedService> services, Field field)
    {
        var marks = (
            from service in services
            from variable in field[service.Name]["environment"].Entries()
            let words = variable.Key.Split('_')
            where words is ["SERVICE", "FQDN" or "URL", _, ..]
            let port = words.Length > 3 && ushort.TryParse(words[^1], CultureInfo.InvariantCulture, out var one)
                ? one : 0
            let name = string.Concat(words[2..(port == 0 ? ^0 : ^1)])
            let isOwn = name.Equals(string.Concat(service.Name.Split('-', '_')), StringComparison.OrdinalIgnoreCase)
            from target in port == 0 ? Candidates([service], _ => isOwn) : [new ServicePort(service.Name, port)]
            select (Target: target, Rank: port == 0 ? 2 : isOwn ? 0 : 1)).ToList();
        return [.. marks.Where(one => one.Rank == marks.Min(static mark => mark.Rank))
            .Select(static one => one.Target).Distinct()];
    }

    static List<ServicePort> Candidates(List<PlannedService> services, Func<DeclaredPort, bool> counts) =>
    [
        .. from service in services
           from port in service.Ports
           where counts(port) && !IsDatabase(port.Port) && !OtherProtocols.Contains(port.Port)
           select new ServicePort(service.Name, port.Port),
    ];
}

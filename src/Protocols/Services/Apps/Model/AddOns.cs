namespace QuilActors.Protocols.Services.Apps;

/// <summary>The services that <c>--with</c>, or <c>with</c> in app.conf, puts beside an app's own processes.</summary>
static class AddOns
{
    public const string DatabaseVariable = "DATABASE_URL", Choices = "postgres, mysql or redis";

    const string Password = AppStack.Password;
    const long MemoryBytesMin = AppStack.DefaultMemoryBytes;

    // The checks use TCP, because an entry script initializes the data with a server that has only a Unix socket.
    static readonly StackService[] All =
    [
        Server("postgres", "17", 5432, "/var/lib/postgresql/data", "pg_isready -q -h 127.0.0.1 -U app") with
        {
            Environment = Variables(("POSTGRES_USER", "app"), ("POSTGRES_DB", "app"), ("POSTGRES_PASSWORD", Password)),
            Exports = Variables((DatabaseVariable, $"postgresql://app:{Password}@postgres:5432/app"),
                ("PGHOST", "postgres"), ("PGUSER", "app"), ("PGPASSWORD", Password), ("PGDATABASE", "app")),
            SharedMemoryBytes = 256 << 20,
        },
        Server("mysql", "8.4", 3306, "/var/lib/mysql", "mysqladmin ping --silent -h 127.0.0.1") with
        {
            Environment = Variables(("MYSQL_USER", "app"), ("MYSQL_DATABASE", "app"), ("MYSQL_PASSWORD", Password),
                ("MYSQL_ROOT_PASSWORD", Password)),
            Exports = Variables((DatabaseVariable, $"mysql://app:{Password}@mysql:3306/app")),
        },
        Server("redis", "7", 6379, "/data", "test \"$(redis-cli ping)\" = PONG") with
        {
            Command = ["redis-server", "--appendonly", "yes", "--appendfsync", "always", "--requirepass", Password],
            Environment = Variables(("REDISCLI_AUTH", Password)),
            Exports = Variables(("REDIS_URL", $"redis://:{Password}@redis:6379/0")),
        },
    ];

    /// <summary>The service without its image.</summary>
    /// <exception cref="Refusal">There is none of this name.</exception>
    public static StackService Named(string name)
    {
        var plain = name.Trim().ToLowerInvariant();
        return Array.Find(All, one => one.Name == (plain == "postgresql" ? "postgres" : plain))
            ?? throw new Refusal(Refusal.Invalid,
                $"{AppPaths.Quote(name)} is not {Choices}; for another service or version, write a Compose file");
    }

    /// <summary>None for a Compose file, whatever its services are called.</summary>
    public static IEnumerable<StackService> In(AppProcess? process)
        => process is { IsCompose: false, Stack: { } stack } ? stack.Services.Where(static one => !one.IsApp) : [];

    /// <summary>Of several services with one name, the first that has its image counts.</summary>
    /// <returns>Null for none.</returns>
    public static AppStack? StackOf(IEnumerable<StackService> services)
        => services.OrderBy(static one => one.Name, StringComparer.Ordinal).ThenBy(static one => one.Image is null)
            .DistinctBy(static one => one.Name).ToList() is [_, ..] all ? new(all) : null;

    /// <summary>Leaves the app with exactly these services.</summary>
    public static AppProcess Select(AppProcess process, IEnumerable<string> names) => process with
    {
        Stack = StackOf(names.Select(Named).Select(one => process.Stack?.Find(one.Name) ?? one)),
    };

    /// <summary>Gives the final services their memory limit, which a small app must not lower.</summary>
    /// <exception cref="Refusal">Two of them set the same variable.</exception>
    public static AppProcess Complete(AppProcess process, AppLimits limits)
    {
        if (In(process).Where(static one => one.Exports.ContainsKey(DatabaseVariable)).ToList() is [var a, var b, ..])
        {
            throw new Refusal(Refusal.Invalid, $"the app would have both {a.Name} and {b.Name}, but has one "
                + $"{DatabaseVariable}; choose in app.conf, as in `with = [{a.Name}]`");
        }
        var memory = Math.Max(MemoryBytesMin, limits.MemoryBytes);
        return process with { Stack = StackOf(In(process).Select(one => one with { MemoryBytes = memory })) };
    }

    /// <summary>Warnings about URLs that the app's own variables replace.</summary>
    /// <param name="secrets">Only their names.</param>
    public static IEnumerable<string> Overridden(AppManifest manifest, IEnumerable<string> secrets) =>
        from service in In(manifest.Process)
        from name in service.Exports.Keys.Intersect(manifest.Vars.Keys.Concat(secrets))
        where name.EndsWith("_URL", StringComparison.Ordinal)
        select $"the app's own var or secret {name} hides the URL of {service.Name}; remove it to use that service";

    static StackService Server(string name, string version, int port, string data, string check)
        => new(name, $"{name}:{version}")
        {
            Ports = [port],
            Mounts = [new(MountKind.Volume, data) { Source = $"volumes/{name}" }],
            Restart = RestartPolicy.Always,
            StopGrace = TimeSpan.FromMinutes(1),
            Health = new(AppProcess.Shell(check))
            {
                StartPeriod = TimeSpan.FromMinutes(10),
                StartInterval = TimeSpan.FromSeconds(1),
            },
        };

    static Dictionary<string, string> Variables(params (string Name, string Value)[] all) => all.ToDictionary();
}

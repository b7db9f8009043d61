namespace QuilActors.Protocols.Services.Apps;

/// <summary>The services that <c>--with</c>, or <c>with</c> in app.conf, puts beside an app's own processes.</summary>
static class AddOns
{
    public const string DatabaseVariable = "DATABASE_URL", Choices = "postgres, mysql or redis";

    public const string Postgres = "postgres";

    const string Password = AppStack.Password;
    const long MemoryBytesMin = AppStack.DefaultMemoryBytes;
    const int ImageCharsMax = 256;

    static readonly string[] PostgresImages = ["pgvector", "postgis", "timescaledb"];

    // The checks use TCP, because an entry script initializes the data with a server that has only a Unix socket.
    static readonly StackService[] All =
    [
        Server(Postgres, "17", 5432, PostgresServer.DefaultData, "pg_isready -q -h 127.0.0.1 -U app") with
        {
            Environment = Variables(
                ("POSTGRES_USER", "app"), ("POSTGRES_DB", "app"), ("POSTGRES_PASSWORD", Password), ("PGUSER", "app")),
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
    /// <param name="choice">As in <c>postgres</c>, <c>postgres:18</c>, <c>postgres=IMAGE</c>, or only an image whose
    /// name tells the service.</param>
    /// <exception cref="Refusal">There is no such service.</exception>
    public static StackService Named(string choice)
    {
        var parts = choice.Split('=', 2, StringSplitOptions.TrimEntries);
        var (repository, tag) = Split(parts[0]);
        var name = repository.Split('/')[^1].ToLowerInvariant();
        var isPostgres = name is "postgresql" || (repository.Contains('/') && PostgresImages.Contains(name));
        var service = Array.Find(All, one => one.Name == (isPostgres ? Postgres : name));
        if (service is null || (parts is [_, _] && tag != ""))
        {
            throw new Refusal(Refusal.Invalid, $"{AppPaths.Quote(choice)} is not {Choices}; add a version as in "
                + "postgres:18, or an image as in postgres=pgvector/pgvector:pg18, or write a Compose file");
        }
        var image = parts is [_, var given] ? given : repository.Contains('/') ? parts[0]
            : tag == "" ? null : service.Name + tag;
        return image is null ? service
            : Input.IsName(image, ImageCharsMax, "._-/:@") && char.IsAsciiLetterOrDigit(image[^1])
                ? service with { Reference = image, IsChosen = true }
                : throw Input.Wrong($"the image {AppPaths.Quote(image)}", "a name in a registry, such as postgres:18");
    }

    /// <summary>What <see cref="Named"/> takes to give another app the same image.</summary>
    public static string ChoiceOf(StackService service)
        => service.Reference == Named(service.Name).Reference ? service.Name : $"{service.Name}={service.Reference}";

    public static bool Has(string name) => Array.Exists(All, one => one.Name == name);

    /// <summary>None for a Compose file, whatever its services are called.</summary>
    public static IEnumerable<StackService> In(AppProcess? process)
        => process is { IsCompose: false, Stack: { } stack } ? stack.Services.Where(static one => !one.IsApp) : [];

    /// <summary>Of several services with one name, the first that has its image counts, unless an earlier one has
    /// chosen another.</summary>
    /// <returns>Null for none.</returns>
    public static AppStack? StackOf(IEnumerable<StackService> services)
        => services.GroupBy(static one => one.Name).OrderBy(static same => same.Key, StringComparer.Ordinal)
            .Select(static same => same.Aggregate(static (first, next) => Suits(next, first) ? next : first))
            .ToList() is [_, ..] all ? new(all) : null;

    /// <summary>Leaves the app with exactly these services.</summary>
    public static AppProcess Select(AppProcess process, IEnumerable<string> choices)
    {
        var wanted = choices.Select(Named).ToList();
        var present = wanted.Select(one => process.Stack?.Find(one.Name)).OfType<StackService>();
        return process with { Stack = StackOf(wanted.Concat(present)) };
    }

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
        var services = In(process).Select(one => one with { MemoryBytes = memory, IsChosen = null })
            .Select(one => one.Name == Postgres ? PostgresServer.WithData(PostgresServer.DefaultData, one) : one);
        return process with { Stack = StackOf(services) };
    }

    /// <summary>Warnings about URLs that the app's own variables replace.</summary>
    /// <param name="secrets">Only their names.</param>
    public static IEnumerable<string> Overridden(AppManifest manifest, IEnumerable<string> secrets) =>
        from service in In(manifest.Process)
        from name in service.Exports.Keys.Intersect(manifest.Vars.Keys.Concat(secrets))
        where name.EndsWith("_URL", StringComparison.Ordinal)
        select $"the app's own var or secret {name} hides the URL of {service.Name}; remove it to use that service";

    /// <summary>Whether a service can take the place of one that was only named.</summary>
    static bool Suits(StackService present, StackService named)
        => named.Image is null && (named.IsChosen != true || named.Reference == present.Reference);

    /// <returns>The tag and the digest begin with their separator.</returns>
    static (string Repository, string Tag) Split(string image)
    {
        var folder = image.Split('@')[0].LastIndexOf('/') + 1;
        return image.IndexOfAny([':', '@'], folder) is >= 0 and var end ? (image[..end], image[end..]) : (image, "");
    }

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

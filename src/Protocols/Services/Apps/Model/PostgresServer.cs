using System.Globalization;
using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>A service that runs PostgreSQL, from the official image or one that is built on it. A server opens only
/// the data of its own major version.</summary>
sealed partial record PostgresServer(StackService Service, int Major)
{
    public const string DataVariable = "PGDATA", DefaultData = "/var/lib/postgresql/data";

    public string Name => Service.Name;

    /// <summary>In the container.</summary>
    public string DataPath => (Service.Environment.GetValueOrDefault(DataVariable)
        ?? Service.Image?.Environment.GetValueOrDefault(DataVariable) ?? DefaultData).TrimEnd('/');

    /// <summary>The same folder in the app's volume; null if it is not kept.</summary>
    public string? DataFolder => ServiceRules.MountsOf(Service).LastOrDefault(HasData)
        is { Source: { } source, IsReadOnly: false } mount ? source + DataPath[mount.Path.Length..] : null;

    /// <param name="service">With its command.</param>
    /// <returns>Null for any other service, also for one that only uses the image's tools.</returns>
    public static PostgresServer? Of(StackService? service)
    {
        if (service is not { IsApp: false } || MajorOf(service) is not { } major)
            return null;
        var server = new PostgresServer(service, major);
        return service is { Entrypoint: null, Command: null or ["postgres" or ['-', ..], ..] }
            || service.Mounts.Any(server.HasData) ? server : null;
    }

    /// <summary>The servers that keep their data.</summary>
    public static List<PostgresServer> In(AppProcess? process) =>
    [
        .. (process?.Stack?.Services ?? []).Select(Of).OfType<PostgresServer>()
            .Where(static one => one.DataFolder is not null),
    ];

    /// <param name="service">Null for the app's only server.</param>
    /// <exception cref="Refusal">There is none, or the choice is not clear.</exception>
    public static PostgresServer Require(AppManifest app, string? service)
    {
        var all = In(app.Process);
        if (all is [])
        {
            throw new Refusal("NoSuchService", $"'{app.Name}' has no service that runs the official image of "
                + "PostgreSQL, or one that is built on it; deploy it with --with postgres");
        }
        var named = all.FindAll(one => one.Name.Equals(service ?? one.Name, StringComparison.OrdinalIgnoreCase));
        return named is [var only] ? only
            : throw Input.Wrong("--service", string.Join(" or ", all.Select(static one => one.Name)));
    }

    /// <summary>Why the next version's service would not find, or could not open, this server's data.</summary>
    /// <returns>Null if nothing is known against it.</returns>
    public string? FindHazard(string app, StackService next, FlagAdvice advice)
    {
        if (Of(next) is not { } after || DataFolder is null
            || (next.Image is null && next.Reference == Service.Reference))
            return null;
        var force = advice.Flag(BuildFlags.Force);
        if (after.Major < Major)
        {
            return $"{Name} has the data of PostgreSQL {Major}, which {next.Reference} cannot open; name "
                + $"{Service.Reference}, or deploy with {force} if you have replaced that data";
        }
        if (after.Major > Major)
        {
            return $"{Name} has the data of PostgreSQL {Major}, which {next.Reference} cannot open; first run "
                + $"`quil app postgres upgrade {app} {next.Reference} --service {Name}`, or deploy with {force} if the "
                + "image converts the data itself";
        }
        return next.Image is null || after.DataPath == DataPath || after.DataFolder == DataFolder ? null
            : $"{Name} has its data in {DataPath}, but would now start empty in {after.DataPath}; give it the "
                + $"variable {DataVariable}={DataPath}, or deploy with {force}";
    }

    /// <summary>This service with another one's image, on the same data.</summary>
    public StackService WithImageOf(StackService other) => WithData(DataPath, Service with
    {
        Reference = other.Reference,
        Digest = other.Digest,
        Image = other.Image,
        Archives = other.Archives,
    });

    /// <summary>From version 18 on, the official image has another folder for each version.</summary>
    public static StackService WithData(string path, StackService service)
        => service.Image is null || new PostgresServer(service, 0).DataPath == path ? service
            : service with
            { Environment = new Dictionary<string, string>(service.Environment) { [DataVariable] = path } };

    /// <summary>The image that a user means by a bare version, such as <c>postgres:18-alpine</c> for 18.</summary>
    /// <returns>Null if the tag of the present image does not show how it names versions.</returns>
    public static string? ReferenceFor(string present, string version)
    {
        var name = present.Split('@')[0];
        if (OfficialTag.Match(name) is { Success: true } official)
        {
            var variant = version.Contains('-') ? "" : official.Groups["variant"].Value;
            return $"{official.Groups["repository"].Value}:{version}{variant}";
        }
        return MajorInTag.Match(name) is { Success: true, Groups: [_, var major] } && version.All(char.IsAsciiDigit)
            ? name[..major.Index] + version + name[(major.Index + major.Length)..] : null;
    }

    /// <param name="version">As in the file <c>PG_VERSION</c>.</param>
    public static int? MajorIn(string version)
        => int.TryParse(version.Split('.')[0], CultureInfo.InvariantCulture, out var major) ? major : null;

    static int? MajorOf(StackService service) => MajorIn(service.Image?.Environment.GetValueOrDefault("PG_MAJOR")
        ?? MajorInTag.Match(service.Reference.Split('@')[0]).Groups[1].Value);

    [GeneratedRegex(@"^(?<repository>(.*/)?postgres)(:(latest|[\d.]+)?(?<variant>-[\w.-]+)?)?$")]
    static partial Regex OfficialTag { get; }

    /// <summary>As in <c>postgres:17.2</c>, <c>postgis/postgis:17-3.5</c> and <c>pgvector/pgvector:pg17</c>.
    /// </summary>
    [GeneratedRegex(@"(?:(?:^|/)(?:postgres|postgis):|(?:pgvector|timescaledb):(?:[\w.]+-)?pg)(\d{1,3})(?!\d)")]
    static partial Regex MajorInTag { get; }

    bool HasData(ServiceMount mount) => VolumeFolders.Covers([mount.Path], DataPath);
}

using System.Globalization;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The services that a connection or a command can name.</summary>
static class ServiceTargets
{
    public const string Form = "a service and its port, such as \"db:5432\", or a port of the app's web process";

    /// <returns>Null unless it has the <see cref="Form"/>.</returns>
    public static ServicePort? Parse(string text)
    {
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        var service = colon < 0 ? AppProcess.WebType : text[..colon].Trim();
        return service != "" && ParsePort(text[(colon + 1)..]) is { } port ? new(service, port) : null;
    }

    public static int? ParsePort(string text)
        => ushort.TryParse(text.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0
            ? port : null;

    /// <summary>Those of its stack, and <c>web</c> if it has a web process of its own.</summary>
    public static List<string> NamesOf(AppProcess process) =>
    [
        .. process.Stack?.Services.Select(one => one.Name) ?? [],
        .. process is { HasOwnCode: true, HasWeb: true } ? [AppProcess.WebType] : Array.Empty<string>(),
    ];

    /// <summary>What can be listed or has a log: its services, process types and instances.</summary>
    public static List<string> SourcesOf(DeployedApp app) => app.Manifest.Process is not { } process ? [] :
    [
        .. NamesOf(process).Union([.. process.Types(), AppProcess.ReleaseType, AppProcess.RunType])
            .Union(app.Plan?.Instances.Select(one => one.Name) ?? []),
    ];

    /// <returns>The name as the app spells it.</returns>
    /// <exception cref="Refusal">It is none of the names.</exception>
    public static string Require(string service, IReadOnlyList<string> names, string remedy = "")
        => names.FirstOrDefault(name => name.Equals(service.Trim(), StringComparison.OrdinalIgnoreCase))
            ?? throw new Refusal("NoSuchService", $"the app has no service {AppPaths.Quote(service)}; it has "
                + (names is [] ? "none" : string.Join(", ", names)) + remedy);
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What an app has apart from its project's statements. They must not lead it away from that data.</summary>
/// <param name="Variables">Only their names.</param>
/// <param name="Services">The names of its add-ons.</param>
sealed record AppFacts(IReadOnlyList<string> Variables, IReadOnlyList<string> Services, bool HasDatabase)
{
    /// <inheritdoc cref="QuilActors.Protocols.Admin.AppCheckView.MayKeepApp"/>
    public bool MayKeepApp { get; init; } = true;

    /// <summary>Whether it has a SQL server, as an add-on or elsewhere.</summary>
    public bool HasSqlServer => Variables.Contains(AddOns.DatabaseVariable)
        || Services.Any(static name => AddOns.Named(name).Exports.ContainsKey(AddOns.DatabaseVariable));

    /// <summary>As far as the command line and app.conf tell.</summary>
    public static AppFacts Of(ProcessProject project)
    {
        var (manifest, stored) = (project.Manifest, project.Flags.Stored);
        return new(
            [.. manifest.Vars.Keys, .. stored.Listed.Select(static one => one.Key),
                .. manifest.Bindings.Select(static one => one.Name)],
            [.. AddOns.In(manifest.Process).Select(static one => one.Name)], manifest.Process!.HasDatabase);
    }

    public AppFacts With(IEnumerable<string> variables, IEnumerable<string> services, bool hasDatabase = false)
        => new([.. Variables, .. variables], [.. Services, .. services], HasDatabase || hasDatabase)
        { MayKeepApp = MayKeepApp };
}

using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Decides whether a build that has failed with a member's runtime is repeated in an image. That takes
/// minutes, so there must be a sign that the runtime is at fault.</summary>
/// <param name="Load">Gives the plan with an image.</param>
sealed partial record BuildRetry(Func<DeployPlan> Load, LocalTools Tools)
{
    bool _hasComplaint;

    /// <summary>Whether the project asks for another version, or for a package manager that the member lacks.</summary>
    public bool IsUnmet { get; init; }

    /// <summary>What npm, pnpm and pip print if the runtime is too old, or if they lack a compiler.</summary>
    [GeneratedRegex("EBADENGINE|UNSUPPORTED_ENGINE|gyp ERR!|requires? a different [Pp]ython|Failed building wheel"
        + "|pg_config executable not found|ensurepip is not")]
    private static partial Regex Complaint();

    public void OnOutput(string line) => _hasComplaint |= Complaint().IsMatch(line);

    /// <param name="folders">Those of the build's copy in which packages were installed.</param>
    public bool IsPromising(params SourceFolder[] folders)
        => IsUnmet || _hasComplaint || UnmetPackage(folders) is not null;

    /// <summary>Describes a direct dependency that needs a later Node.js; null if there is none.</summary>
    public string? UnmetPackage(SourceFolder[] folders)
    {
        var demands = (
            from name in folders.SelectMany(static one => new PackageJson(one).Dependencies).Select(one => one.Name)
            from folder in folders
            let package = new PackageJson(new(folder.PathOf($"{NodeToolchain.Modules}/{name}")))
            select VersionDemand.Of(name, package.Text("engines", "node"))).OfType<VersionDemand>().ToList();
        int[] inImage = [NodeToolchain.DefaultRelease, VersionDemand.Newest];
        return demands is [_, ..] && Tools.VersionOf("node") is { } version
            && demands.Find(one => !one.Allows(version) && one.Allows(inImage)) is { } unmet
            ? $"{unmet.Origin} needs Node.js {unmet.Range}, but the member has {string.Join('.', version)}" : null;
    }
}

using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Interop;

/// <summary>Real js-libp2p peers: a copy of tests/Interop with its packages, installed once below the build output.
/// </summary>
static class NodeTools
{
    const string Variable = "QUIL_REQUIRE_INTEROP";
    const int NodeMajorMin = 20;

    static readonly Lazy<(string? Folder, string? Fault)> Installed = new(Install);

    /// <summary>The skip reason, or null. With QUIL_REQUIRE_INTEROP=1 it is always null, so missing tools fail the
    /// tests.</summary>
    public static string? SkipReason
        => Environment.GetEnvironmentVariable(Variable) == "1" ? null : Tier.SlowSkipReason ?? Installed.Value.Fault;

    /// <exception cref="InvalidOperationException">Node or the packages are missing.</exception>
    public static string Folder => Installed.Value.Folder ?? throw new InvalidOperationException(Installed.Value.Fault);

    static (string? Folder, string? Fault) Install()
    {
        try
        {
            var version = NpmPackages.Run("node", "--version").Trim();
            return int.TryParse(version.TrimStart('v').Split('.')[0], out var major) && major >= NodeMajorMin
                ? (NpmPackages.Install("tests/Interop"), null)
                : (null, $"node {NodeMajorMin} or newer is needed, not {version}");
        }
        catch (InvalidOperationException failure)
        {
            return (null, failure.Message);
        }
    }
}

/// <summary>A test with real js-libp2p peers; skipped with the reason where node or npm is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class InteropFactAttribute : FactAttribute
{
    public InteropFactAttribute() => Skip = NodeTools.SkipReason;
}

/// <summary>A test with real js-libp2p peers; skipped with the reason where node or npm is missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
sealed class InteropTheoryAttribute : TheoryAttribute
{
    public InteropTheoryAttribute() => Skip = NodeTools.SkipReason;
}

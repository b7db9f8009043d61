using System.Diagnostics;
using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>The programs of the machine that builds.</summary>
sealed class LocalTools(string searchPath)
{
    public bool Has(string program) => Programs.Find(program, searchPath).Any();

    /// <summary>The program's path without links; null if it is missing.</summary>
    public string? PathOf(string program) => Programs.Find(program, searchPath).Select(RealPath.Of).FirstOrDefault();

    /// <returns>Null if the program is missing, or does not tell.</returns>
    public int[]? VersionOf(string program)
    {
        if (Programs.Find(program, searchPath).FirstOrDefault() is not { } path)
            return null;
        var start = new ProcessStartInfo(path, [program == "go" ? "version" : "--version"])
        { WorkingDirectory = Path.GetPathRoot(path) };
        return Programs.TryRun(start) is { } run ? VersionDemand.NumberIn(run.Output.Split('\n')[0]) : null;
    }
}

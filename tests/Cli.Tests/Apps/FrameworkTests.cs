using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Runs eng/frameworks.sh for the projects that build quickly. Its nodes need their own <c>PATH</c>, on which
/// the system's Python comes first.</summary>
[Trait("speed", "slow")]
public sealed class FrameworkTests
{
    [ProcessFact("npx", "curl", "/usr/bin/python3 -c 'import django, ensurepip, flask, gunicorn'")]
    public async Task Frameworks_deploy_unchanged_and_serve_through_every_node()
    {
        string[] projects = Tier.IsSoak ? ["express", "flask", "django"] : ["django"];
        var script = new ProcessStartInfo(Checkout.PathOf("eng/frameworks.sh"), projects);
        script.Environment["QUIL"] = $"dotnet {Path.Combine(AppContext.BaseDirectory, "quil.dll")}";
        script.Environment["BASE_PORT"] = $"{RealNodes.FreeLayout(Path.GetTempPath(), 3).BasePort}";
        script.Environment["PATH"] = $"/usr/bin:{script.Environment["PATH"]}";
        Assert.Contains("django serves", await Tool.RunAsync(script, TimeSpan.FromMinutes(15)));
    }
}

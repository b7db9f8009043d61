using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>The first faults of the database drill, which starts a network of its own.</summary>
[Trait("speed", "slow")]
public sealed class DatabaseDrillTests
{
    [ProcessFact("python3")]
    public async Task A_killed_frozen_or_partitioned_primary_loses_no_row_and_serves_no_stale_read()
    {
        var script = Checkout.PathOf("eng/databases/faults.py");
        var start = new ProcessStartInfo("python3", ["-B", script, "--faults", "3", "--rate", "20"]);
        start.Environment["QUIL"] = $"dotnet \"{Path.Combine(AppContext.BaseDirectory, "quil.dll")}\"";
        start.Environment["BASE_PORT"] = $"{RealNodes.FreeLayout(Path.GetTempPath(), nodes: 3).BasePort}";
        Assert.Contains("PASSED", await Tool.RunAsync(start, 4 * Hang.Limit));
    }
}

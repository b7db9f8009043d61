using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>The short database drills, each of which starts a network of its own.</summary>
[Trait("speed", "slow")]
public sealed class DatabaseDrillTests
{
    [ProcessFact("python3")]
    public Task A_killed_frozen_or_partitioned_primary_loses_no_row_and_serves_no_stale_read()
        => RunAsync("python3", "-B", Checkout.PathOf("eng/databases/faults.py"), "--faults", "3", "--rate", "20");

    [ProcessSoakFact("python3", "unshare --mount true")]
    public Task An_app_whose_history_has_filled_the_disk_writes_again_after_pruning()
        => RunAsync("unshare", "--mount", "python3", "-B", Checkout.PathOf("eng/databases/full_disk.py"));

    [ProcessFact("test -w /dev/fuse", "redis-server", "ls /usr/sbin/mariadbd /usr/lib/postgresql/*/bin/initdb",
        "/usr/bin/python3 -c 'import psycopg2, pymysql, redis'")]
    public Task A_killed_node_leaves_no_process_and_four_databases_on_its_volume_lose_nothing()
        => RunAsync("python3", "-B", Checkout.PathOf("eng/databases/faults.py"), "--faults", "1", "--volume");

    internal static async Task RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments);
        start.Environment["QUIL"] = $"dotnet \"{Path.Combine(AppContext.BaseDirectory, "quil.dll")}\"";
        start.Environment["BASE_PORT"] = $"{RealNodes.FreeLayout(Path.GetTempPath(), nodes: 3).BasePort}";
        Assert.Contains("PASSED", await Tool.RunAsync(start, 4 * Hang.Limit));
    }

    sealed class ProcessSoakFactAttribute : FactAttribute
    {
        public ProcessSoakFactAttribute(params string[] needs)
            => Skip = SoakFactAttribute.SkipReason ?? ProcessFactAttribute.SkipReason(needs);
    }
}

using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Reference;

namespace QuilActors.Cli.Tests.Server;

/// <summary>The short form of the drill of three servers, in namespaces of its own.</summary>
[Trait("speed", "slow")]
public sealed class ServerDrillTests
{
    [ProcessFact("unshare --net --pid --fork --mount-proc true", "test -w /dev/fuse", "python3", "dpkg-deb",
        "newuidmap", "pebble", "docker-registry", "skopeo", "busybox", "minio")]
    public Task A_server_joins_under_writes_and_a_scheduled_backup_outlives_both() => DatabaseDrillTests.RunAsync(
        "python3", "-B", Checkout.PathOf("eng/servers/drill.py"), "--parts", "second", "restore");
}

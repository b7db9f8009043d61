using Akka.Actor;
using QuilActors.Actors.Proving;
using QuilActors.Host.Cluster;
using QuilActors.Protocols.Machines;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Tests.Cluster;

public sealed class WorkerChecksTests
{
    [Fact]
    public async Task A_worker_that_is_silent_vouches_for_nothing_and_is_not_asked_again()
    {
        using var system = ActorSystem.Create("test", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var silent = system.ActorOf(Props.Empty);
        var checks = new WorkerChecks(_ => system.ActorSelection(silent.Path));
        Machine[] workers = [new() { Name = "m2", Host = "127.0.0.1", Port = 1, Roles = MachineRoles.Worker }];
        var request = new VerifyVdf(new byte[32], 100, new byte[1], VdfProfile.Test256);

        Assert.False(await checks.Begin(request, workers, TimeSpan.FromMilliseconds(1))!);
        Assert.Null(checks.Begin(request, workers, TimeSpan.FromMilliseconds(1)));
    }
}

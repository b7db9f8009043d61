using Akka.Actor;
using QuilActors.Host.Scheduling;
using QuilActors.Tests.Shared;

namespace QuilActors.Host.Tests.Scheduling;

public sealed class WorkerDispatchersTests
{
    [Theory]
    [InlineData("", 3)]
    [InlineData("shared-threads = 1", 1)]
    public async Task Actors_run_outside_the_pool_on_their_own_threads_or_on_shared_ones(string setting, int expected)
    {
        using var system = ActorSystem.Create("workers", $$"""
            workers {
              type = "{{typeof(WorkerDispatchers).AssemblyQualifiedName}}"
              {{setting}}
            }
            """);
        var props = Props.Create(static () => new ThreadReporter()).WithDispatcher("workers");
        var threads = await Task.WhenAll(
            Enumerable.Range(0, 3).Select(_ => system.ActorOf(props).Ask<Thread>("", Hang.Limit)));
        Assert.All(threads, static thread => Assert.Equal("workers", thread.Name));
        Assert.Equal(expected, threads.Distinct().Count());
    }

    sealed class ThreadReporter : ReceiveActor
    {
        public ThreadReporter() => ReceiveAny(_ => Sender.Tell(Thread.CurrentThread));
    }
}

using System.Runtime.ExceptionServices;
using Akka;
using Akka.Actor;
using Akka.Streams;
using Akka.Streams.Dsl;

namespace QuilActors.Gateways.Files;

/// <summary>Runs the blocks of one request through Akka.Streams. A stage that throws ends its stream at once, while
/// other stages may still use the request's body or hold a buffer. So steps record their failure here, the source
/// stops, and the failure is thrown after the stream has drained.</summary>
sealed class BlockPipeline(ActorSystem? system)
{
    /// <summary>For programs that use a <see cref="FilesClient"/> outside a node.</summary>
    static readonly Lazy<ActorSystem> Standalone = new(static () => ActorSystem.Create(
        "blocks", "akka.coordinated-shutdown.run-by-clr-shutdown-hook = off"));

    ExceptionDispatchInfo? _failure;

    public bool HasFailed => Volatile.Read(ref _failure) is not null;

    /// <returns>Whether the step succeeded.</returns>
    public async Task<bool> TryAsync(Task step)
    {
        try
        {
            await step;
            return true;
        }
        catch (Exception exception)
        {
            Interlocked.CompareExchange(ref _failure, ExceptionDispatchInfo.Capture(exception), null);
            return false;
        }
    }

    /// <summary>Runs the stream to its end, and then throws the first failure of a step.</summary>
    public async Task RunAsync(Source<bool, NotUsed> steps)
    {
        await steps.RunWith(Sink.Ignore<bool>(), (system ?? Standalone.Value).Materializer());
        _failure?.Throw();
    }
}

using Akka.Actor;
using Akka.Actor.Internal;

namespace QuilActors.Actors;

/// <summary>The ask pattern with timeouts on the actor system's scheduler, which is virtual in a simulation. Akka.NET's
/// Ask uses real time; in this namespace and those below it, this extension takes precedence.</summary>
public static class Asking
{
    /// <summary>Sends a request and returns the reply.</summary>
    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    /// <exception cref="OperationCanceledException">The actor or node that owns the calling task stopped.</exception>
    public static async Task<T> Ask<T>(this IActorRef target, object question, TimeSpan timeout)
    {
        var stopping = Background.Stopping;
        if (stopping.IsCancellationRequested)
            throw Stopped();
        var system = SystemOf(target);
        if (system is null)
            throw new AskTimeoutException($"{target} is not an actor of this node");
        var answered = new TaskCompletionSource<object>();
        var answer = new AnswerRef(system, answered, target, question.GetType(), timeout);
        var late = new Cancelable(system.Scheduler);
        system.Scheduler.Advanced.ScheduleOnce(timeout, answer.Fail, late);
        Inspection.InspectedActors.Of(system).Observer?.OnAsk(target, question, answered.Task);
        target.Tell(question, answer);
        var stop = stopping.UnsafeRegister(
            static pending => ((AnswerRef)pending!).Tell(new Status.Failure(Stopped()), ActorRefs.NoSender), answer);
        try
        {
            return await answered.Task is T expected ? expected : throw new InvalidCastException(
                $"the reply from {target.Path.ToStringWithoutAddress()} is not a {typeof(T).Name}");
        }
        finally
        {
            late.Cancel(false);
            stop.Unregister();
        }
    }

    /// <summary>Like <see cref="Ask"/>, but returns null if no reply arrives in time.</summary>
    internal static async Task<object?> TryAsk(this IActorRef target, object question, TimeSpan timeout)
    {
        try
        {
            return await target.Ask<object>(question, timeout);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Completes after a delay on the actor system's scheduler, or is cancelled like a request.</summary>
    public static Task Delay(this ActorSystem system, TimeSpan span)
    {
        var over = new TaskCompletionSource();
        var stopping = Background.Stopping;
        if (stopping.IsCancellationRequested)
            return Task.FromCanceled(stopping);
        var stop = stopping.UnsafeRegister(_ => system.Later(() => over.TrySetCanceled(stopping)), null);
        system.Scheduler.Advanced.ScheduleOnce(span, () =>
        {
            stop.Unregister();
            system.Later(() => over.TrySetResult());
        });
        return over.Task;
    }

    /// <summary>Runs an action on the default dispatcher, outside any actor's context.</summary>
    internal static void Later(this ActorSystem system, Action action)
        => system.Dispatchers.DefaultGlobalDispatcher.Schedule(action);

    static OperationCanceledException Stopped() => new("a part of the node is stopping or restarting; try again");

    internal static ExtendedActorSystem? SystemOf(IActorRef target)
        => (target as ActorRefWithCell)?.Underlying.System as ExtendedActorSystem
            ?? InternalCurrentActorCellKeeper.Current?.System as ExtendedActorSystem;

    /// <summary>The reply address of one request. The continuation is dispatched separately, because inline it would
    /// run in the replying actor's context. The scheduler retains cancelled timers for seconds, so this keeps neither
    /// the request nor the reply alive.</summary>
    sealed class AnswerRef(
        ExtendedActorSystem system, TaskCompletionSource<object> answered, IActorRef target, Type question,
        TimeSpan timeout) : MinimalActorRef
    {
        TaskCompletionSource<object>? _open = answered;

        public override ActorPath Path => field ??= system.Provider.TempPath();

        public override IActorRefProvider Provider => system.Provider;

        public void Fail() => Interlocked.Exchange(ref _open, null)?.SetException(new AskTimeoutException(
            $"{target.Path.ToStringWithoutAddress()} did not answer {question.Name} within "
            + $"{timeout.TotalSeconds:0.###} s"));

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (Interlocked.Exchange(ref _open, null) is not { } open)
                return;
            system.Later(() =>
            {
                if (message is Status.Failure failure)
                    open.SetException(failure.Cause);
                else
                    open.SetResult(message);
            });
        }
    }
}

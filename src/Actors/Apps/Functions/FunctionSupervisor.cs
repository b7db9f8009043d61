using Akka.Actor;
using QuilActors.Actors.Systems;

namespace QuilActors.Actors.Apps;

/// <summary>/user/os/apps/NAME/app-functions: supervises a Lambda function's processes on this node. One that fails is
/// not restarted, since the next invocation starts another.</summary>
sealed class FunctionSupervisor : ReceiveActor
{
    long _started;

    FunctionSupervisor(AppScope scope)
    {
        Receive<StartFunction>(start => Context.ActorOf(
            FunctionInstance.Props(scope, start, Sender), $"v{start.Call.App.Version}-{++_started}"));
        Receive<AppChanged>(changed =>
        {
            foreach (var instance in Context.GetChildren())
                instance.Tell(changed);
        });
    }

    public static Props Props(AppScope scope) => NodeProps.Of(() => new FunctionSupervisor(scope));

    protected override SupervisorStrategy SupervisorStrategy() => Akka.Actor.SupervisorStrategy.StoppingStrategy;
}

using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Setup;

/// <summary>The step of a shutdown between stopping the actors and closing the stores that their tasks use.</summary>
static class NodeTasks
{
    /// <summary>Cancels the tasks of a terminated actor system, and waits for them.</summary>
    public static async ValueTask StopAsync(ActorSystem? system, Action<string> log)
    {
        if (system is not null && Background.OfNode(system) is var work
            && !await work.TryStopAsync(BackgroundWork.StopMax))
        {
            log($"{work.Running} cancelled tasks did not end within {BackgroundWork.StopMax.TotalSeconds:0} s; "
                + "the shutdown continues");
        }
    }
}

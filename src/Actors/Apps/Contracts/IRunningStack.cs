using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>The services of an app on its primary. Thread-safe.</summary>
interface IRunningStack
{
    IReadOnlyList<ServiceStatus> Statuses { get; }

    /// <summary>The service's process, behind the stack's output gate; null while it has none.</summary>
    IInstanceLink? LinkOf(string service);

    /// <summary>Begins to stop and start a service, which raises its <see cref="ServiceStatus.Restarts"/>.</summary>
    /// <returns>False if there is no such service.</returns>
    bool Restart(string service);
}

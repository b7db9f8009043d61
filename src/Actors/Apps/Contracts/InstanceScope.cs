using Akka.Actor;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;
using Answer = QuilActors.Protocols.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>The dependencies of a <see cref="ProcessSupervisor"/> and of all that runs below it. They are the only
/// difference between an instance on a member and one on a host. It outlives the actors' restarts. Thread-safe.
/// </summary>
[Secret]
abstract class InstanceScope
{
    public required ActorSystem System { get; init; }

    /// <summary>The actor that takes table calls and <see cref="ToAppChild"/>: /user/os on a member.</summary>
    public required IActorRef Os { get; init; }

    /// <summary>This machine's public key.</summary>
    public required Bytes32 Self { get; init; }

    public required Func<int, byte[]> RandomBytes { get; init; }

    public abstract InstancePorts Ports { get; }

    /// <summary>Whether another machine could take an instance over.</summary>
    public abstract bool HasOtherMachines { get; }

    /// <summary>How often a standby reads the log.</summary>
    public abstract TimeSpan FollowInterval { get; }

    TableClient Table => field ??= new(Os) { OutwaitsOutages = true };

    /// <inheritdoc cref="TableClient.AskAsync"/>
    public Task<Answer> AskTableAsync(Call call, CancellationToken cancel = default) => Table.AskAsync(call, cancel);

    /// <inheritdoc cref="AppAwsVariables"/>
    public abstract IReadOnlyDictionary<string, string> AwsVariablesOf(DeployedApp app);

    /// <summary>Runs the upload of a snapshot, for which the members keep room meanwhile.</summary>
    /// <exception cref="Refusal">It does not fit, and the upload has not begun.</exception>
    public abstract Task<T> WithRoomAsync<T>(string app, long bytes, Func<Task<T>> upload);

    /// <summary>Adds a line to the app's log.</summary>
    public abstract void Log(DeployedApp app, string text);
}

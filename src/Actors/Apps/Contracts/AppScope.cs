using Akka.Actor;
using QuilActors.Actors.Files;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Wire;
using Answer = QuilActors.Protocols.Os.Services.Answer;

namespace QuilActors.Actors.Apps;

/// <summary>The dependencies of the actors under /user/os/apps. It outlives their restarts. Thread-safe.</summary>
[Secret]
sealed class AppScope
{
    public required ActorSystem System { get; init; }

    /// <summary>/user/os, which takes <see cref="ToAppChild"/>.</summary>
    public required IActorRef Os { get; init; }

    public required Account Account { get; init; }

    /// <summary>This node's public key.</summary>
    public required Bytes32 Self { get; init; }

    public required Func<int, byte[]> RandomBytes { get; init; }

    public required AppPorts Ports { get; init; }

    public required UploadRoom Room { get; init; }

    public required SnapshotRoom Snapshots { get; init; }

    public required IAppInvoker Calls { get; init; }

    public required IAppPeers Peers { get; init; }

    public required IProcessRouter Router { get; init; }

    public ClaimedWork Claims { get; } = new();

    TableClient Table => field ??= new(Os) { OutwaitsOutages = true };

    /// <inheritdoc cref="TableClient.AskAsync"/>
    public Task<Answer> AskTableAsync(Call call, CancellationToken cancel = default) => Table.AskAsync(call, cancel);
}

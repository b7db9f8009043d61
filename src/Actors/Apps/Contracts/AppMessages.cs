using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Apps;

/// <summary>To the children of an app: it has a new revision, with the same serial. It may be disabled.</summary>
[Secret]
sealed record AppChanged(DeployedApp App) : IDeadLetterSuppression;

/// <summary>To an actor class: a guest's <c>actor.*</c> host call. Answer: <see cref="HostCallAnswered"/>.</summary>
[Secret]
sealed record ActorHostCall(HostCall Call) : IDeadLetterSuppression;

[Secret]
sealed record HostCallAnswered(GuestMessage Response) : IDeadLetterSuppression;

/// <summary>To an actor class, from <see cref="IAppPeers.AskAsync"/>. Answer: <see cref="PeerResponse"/>.</summary>
[Secret]
sealed record PeerRequest(Bytes32 From, ReadOnlyMemory<byte> Payload) : IDeadLetterSuppression;

[Secret]
sealed record PeerResponse(ReadOnlyMemory<byte> Payload) : IDeadLetterSuppression;

/// <summary>To /user/os: forward a message to a child of an app. Answer: the child's, or <see cref="NotRunning"/>.
/// </summary>
/// <param name="Child"><see cref="Triggers"/>, <see cref="Jobs"/> or the name of an actor class.</param>
[Secret]
sealed record ToAppChild(string App, long Serial, string Child, object Message) : IDeadLetterSuppression
{
    // The name of a class cannot contain a hyphen.
    public const string Triggers = "app-triggers", Jobs = "app-jobs", Functions = "app-functions",
        Processes = "app-processes";
}

/// <summary>To /user/os. Answer: <see cref="AppScope"/>, or <see cref="NotRunning"/> on a node without apps.</summary>
sealed record GetAppScope;

/// <summary>The recipient does not exist on this node, or is restarting.</summary>
sealed record NotRunning : IDeadLetterSuppression;

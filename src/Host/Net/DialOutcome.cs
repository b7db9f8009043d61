using QuilActors.Actors.Net;

namespace QuilActors.Host.Net;

/// <summary>Turns the callbacks of one dial into a task.</summary>
sealed class DialOutcome(CancellationToken cancel) : ITransportEvents
{
    public TaskCompletionSource<IPeerConnection> Connected { get; }
        = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void OnConnection(IPeerConnection connection, long? attempt) => Connected.SetResult(connection);

    public void OnDialFailed(long attempt, string reason)
        => Connected.SetException(new IOException(cancel.IsCancellationRequested ? "no connection in time" : reason));
}

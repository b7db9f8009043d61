using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Hypergraph.Replication;

namespace QuilActors.Actors.Files;

/// <summary>Typed requests and replies between the actors of the object store.</summary>
static class FilesRequests
{
    public static async Task<FilesResult<T>> AskFilesAsync<T>(this IActorRef target, IFilesRequest<T> request)
        where T : notnull
        => await target.TryAsk(request, Deadlines.Shards) is { } reply ? FilesResult<T>.Of(request, reply)
            : new FilesFailed(FilesError.NoQuorum, "no majority of the replicas answered in time");

    /// <summary>Answers a client with the result of a task.</summary>
    /// <param name="error">Reports an exception.</param>
    public static void Reply<T>(
        this IActorContext context, IActorRef client, Func<Task<FilesResult<T>>> start,
        FilesError error = FilesError.Busy)
        where T : notnull
        => Send(context.System, start, client, static result => result.Message, error);

    /// <summary>Sends the actor a message with the result of a task.</summary>
    public static void Continue<T>(
        this IActorContext context, Func<Task<FilesResult<T>>> start, Func<FilesResult<T>, object> messageOf)
        where T : notnull
        => Send(context.System, start, context.Self, messageOf, FilesError.Busy);

    static void Send<T>(
        ActorSystem system, Func<Task<FilesResult<T>>> start, IActorRef recipient,
        Func<FilesResult<T>, object> messageOf, FilesError error)
        where T : notnull
        => Background.Pipe(start, recipient, success: messageOf, failure: fault =>
        {
            if (fault is InvalidOperationException)
                system.Log.Error(fault, "a request to the object store failed");
            var code = error == FilesError.Integrity ? BlockFailures.InDoubt : "";
            return messageOf(new FilesFailed(error, fault.Message) { Code = code });
        });
}

using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Contracts;
using QuilActors.Storage.Ports;

namespace QuilActors.Gateways.Files;

/// <summary>Sends a message to the object store's actor and returns its answer, or throws
/// <see cref="TimeoutException"/>.</summary>
delegate Task<object> AskFiles(object message, CancellationToken cancellation);

/// <summary>An error from the object store.</summary>
sealed class FilesException(FilesError error, string message) : Exception(message)
{
    public FilesError Error { get; } = error;

    /// <inheritdoc cref="FilesFailed.Code"/>
    public string Code { get; init; } = "";

    /// <inheritdoc cref="FilesFailed.Marker"/>
    public string? Marker { get; init; }
}

/// <summary>A typed client for the object store (/user/os/files).</summary>
sealed class FilesClient(AskFiles ask)
{
    /// <summary>Runs the streams of uploads and downloads; null outside a node.</summary>
    internal ActorSystem? System { get; init; }

    /// <summary>Owns the work that outlasts a request.</summary>
    internal BackgroundWork Work => field ??= System is null ? new BackgroundWork() : Background.OfNode(System);

    internal ReadAhead ReadAhead { get; } = new();

    internal WriteWindow WriteWindow { get; init; } = new(static () => TimeSpan.Zero);

    /// <exception cref="FilesException">It refused or failed.</exception>
    /// <exception cref="TimeoutException">No answer in time.</exception>
    public async Task<T> AskAsync<T>(object message, CancellationToken cancellation)
        where T : class
    {
        var result = FilesResult<T>.Of(message, await ask(message, cancellation));
        return result.IsOk ? result.Value : throw new FilesException(result.Failure.Error, result.Failure.Message)
        {
            Code = result.Failure.Code,
            Marker = result.Failure.Marker,
        };
    }

    /// <summary>The same, with the reply type that the request names.</summary>
    internal Task<T> AskAsync<T>(IFilesRequest<T> request, CancellationToken cancellation)
        where T : class
        => AskAsync<T>((object)request, cancellation);
}

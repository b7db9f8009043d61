using System.Diagnostics;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Wire;

namespace QuilActors.Gateways.Apps;

/// <summary>The feature in which the handlers of a request on the apps' port note what its line in the log needs.
/// </summary>
sealed class RequestNotes
{
    readonly long _arrived = Stopwatch.GetTimestamp();

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_arrived);

    /// <summary>Null if no app has the host name.</summary>
    public DeployedApp? App { get; set; }

    /// <inheritdoc cref="EndedRequest.Wait"/>
    public TimeSpan Wait { get; set; }

    /// <summary>The member or host to which it was last routed.</summary>
    public Bytes32? Server { get; set; }

    /// <summary>The code of an error that came too late for the client to be told.</summary>
    public string? LateError { get; set; }

    /// <summary>When the response began; null if it has not.</summary>
    public TimeSpan? Responded { get; set; }

    public static RequestNotes? Of(HttpContext http) => http.Features.Get<RequestNotes>();

    /// <param name="ran">How long the app has had the request already.</param>
    public void EndWait(TimeSpan ran = default) => Wait = new(Math.Max(0, (Elapsed - ran).Ticks));
}

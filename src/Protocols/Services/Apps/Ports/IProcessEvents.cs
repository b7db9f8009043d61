namespace QuilActors.Protocols.Services.Apps;

/// <summary>Delivers events to the web instances of process apps, wherever they run. Thread-safe.</summary>
interface IProcessEvents
{
    /// <summary>Every failure is a result. The output has the status and the body of the response.</summary>
    /// <param name="message">An event of the kind <c>http</c>. Its URL may be relative to the app's.</param>
    /// <param name="timeout">Includes the wait for an instance.</param>
    Task<GuestResult> SendAsync(DeployedApp app, GuestMessage message, TimeSpan timeout, CancellationToken cancel);
}

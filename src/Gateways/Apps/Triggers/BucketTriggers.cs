using QuilActors.Actors.Apps;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Apps;

/// <summary>The step of a deploy that activates its bucket triggers before the deploy is acknowledged.</summary>
static class BucketTriggers
{
    /// <summary>Call it after the change has been committed.</summary>
    /// <returns>False if the work is left to <see cref="BucketTriggerSync"/> in the background.</returns>
    public static async Task<bool> SyncAsync(ServicesClient services, FilesClient files, CancellationToken cancel)
    {
        try
        {
            await BucketTriggerSync.RunAsync(
                call => services.AskAsync(call, cancel), message => files.AskAsync<object>(message, cancel));
            return true;
        }
        catch (Exception fault) when (fault is Refusal or TimeoutException or OperationCanceledException)
        {
            return false;
        }
    }
}

using QuilActors.Actors.Spaces;
using QuilActors.Protocols.Services;

namespace QuilActors.Gateways.Files;

/// <summary>Requests to the relay of private spaces, which is reached like the object store.</summary>
static class RelayRequests
{
    /// <exception cref="Refusal">The relay has refused it.</exception>
    public static async Task<T> AskRelayAsync<T>(
        this FilesClient files, RelayRequest<T> request, CancellationToken cancel)
    {
        var answer = await files.AskAsync<object>(request, cancel);
        return answer is RelayRefused refused ? throw new Refusal(refused.Code, refused.Message) : (T)answer;
    }
}

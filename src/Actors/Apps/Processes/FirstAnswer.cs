using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Decides whether the web process of a rollout works, by its answers to <c>HEAD /</c>. Many servers open
/// their port before they load the app.</summary>
/// <param name="silenceMax">How long it may give no answer, or say that it is still starting.</param>
/// <param name="errorMax">How long it may answer with an error of its own.</param>
sealed class FirstAnswer(string name, ChangeSignal changes, TimeSpan silenceMax, TimeSpan errorMax)
{
    const string Otherwise = "process.health in app.conf can name another path, or be `off` to check only the port";

    TimeSpan? _askedSince, _failingSince;

    /// <summary>Asks as a visitor would, since some apps store the address of their first request.</summary>
    /// <param name="host">The app's own host name, if any.</param>
    /// <exception cref="Refusal">Its time is over.</exception>
    public async Task<bool> TryAsync(IInstanceLink link, string? host, string? url)
    {
        _askedSince ??= changes.Now;
        var status = await link.AskStatusAsync(host is null ? url : $"https://{host}", Background.Stopping);
        // A server that does not know the method has answered too.
        if (status is < 500 or 501)
            return true;
        _failingSince = status is null or 502 or 503 or 504 ? null : _failingSince ?? changes.Now;
        if (changes.Now - _askedSince >= silenceMax || changes.Now - _failingSince >= errorMax)
        {
            throw new Refusal("NoAnswer", status is null ? $"{name} listens, but answers no HTTP request; {Otherwise}"
                : $"{name} answers the request for / with status {status}; {Otherwise}");
        }
        return false;
    }
}

using System.Net;
using System.Text.Json.Nodes;

namespace QuilActors.Cli.Up;

/// <summary>Sends control requests to the <c>quil up</c> process that owns a home folder.</summary>
sealed class ControlClient(string socketPath) : IDisposable
{
    /// <summary>Longer than a network can take to stop.</summary>
    static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    readonly HttpClient _http = new(UnixSocketHandler.To(socketPath))
    { BaseAddress = new Uri("http://up"), Timeout = RequestTimeout };

    /// <summary>The status of the answer, or null when no <c>quil up</c> listens.</summary>
    /// <exception cref="CliException">The request failed or timed out.</exception>
    public async Task<HttpStatusCode?> SendAsync(string order, CancellationToken cancel)
    {
        try
        {
            using var answer = await _http.PostAsync(new Uri(order, UriKind.Relative), null, cancel);
            return answer.StatusCode == HttpStatusCode.UnprocessableEntity
                ? throw Read(await answer.Content.ReadAsStringAsync(cancel))
                : answer.StatusCode;
        }
        catch (HttpRequestException)
        {
            return null;
        }
        catch (TaskCanceledException) when (!cancel.IsCancellationRequested)
        {
            throw new CliException(ExitCode.Timeout, "Timeout",
                $"`quil up` did not complete the request within {RequestTimeout.TotalSeconds:0} s",
                "the machine may be busy: see `quil status`, and what `quil up` prints");
        }
    }

    /// <summary>Whether a <c>quil up</c> is listening. Probes an unknown route, which has no effect.</summary>
    public async Task<bool> IsServedAsync(CancellationToken cancel) => await SendAsync("/", cancel) is not null;

    /// <summary>Serialises an error for the control server's response.</summary>
    public static string Write(CliException e)
        => new JsonObject { ["exit"] = e.ExitCode, ["code"] = e.Code, ["message"] = e.Message, ["hint"] = e.Hint }
            .ToJsonString();

    static CliException Read(string text)
    {
        var fault = JsonNode.Parse(text)!;
        return new CliException((int)fault["exit"]!, (string)fault["code"]!, (string)fault["message"]!,
            (string?)fault["hint"]);
    }

    public void Dispose() => _http.Dispose();
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Takes the place of the client for a scheduled or detached command, whose output goes to the app's log.
/// </summary>
/// <param name="title">Begins the lines about its start and its outcome.</param>
sealed class LoggedRun(InstanceScope scope, LocalInstance instance, string title)
{
    static readonly TimeSpan PollMax = TimeSpan.FromSeconds(5);

    readonly OneOffConsole _console = instance.Console!;
    readonly ChangeSignal _changes = instance.App.Changes;

    bool HasStarted => instance.Link is not null || _console.Exit is not null;

    /// <returns>Null for a success.</returns>
    public static string? ErrorOf(ProcessExit? exit)
        => exit is { IsSuccess: true } ? null : $"the command {exit?.Message ?? "did not start"}";

    /// <summary>Serves <see cref="InstanceOperation.Detach"/>.</summary>
    public async Task<InstanceResponse> DetachAsync(InstanceRequest request)
    {
        if (_console.TryBegin(request))
            Background.Run(() => FollowAsync(request.Timeout ?? ScheduledCommand.TimeoutMax, "its time limit"));
        return new() { IsStarting = !await _changes.UntilAsync(() => HasStarted, PollMax), Exit = _console.Exit };
    }

    /// <summary>Call it once the command has begun.</summary>
    /// <param name="limit">The name of that time for the user.</param>
    public async Task FollowAsync(TimeSpan timeout, string limit)
    {
        var began = _changes.Now;
        Log($"{title}: starting its command");
        await AskAsync(InstanceOperation.CloseInput);
        Background.Run(() => StopWhenLateAsync(timeout, limit));
        await Task.WhenAll(LogAsync(InstanceOperation.ReadOutput), LogAsync(InstanceOperation.ReadError));
        var seconds = (_changes.Now - began).TotalSeconds;
        Log($"{title}: after {seconds:0.0} s, {ErrorOf(_console.Exit) ?? "the command succeeded"}");
        await AskAsync(InstanceOperation.Leave);
    }

    async Task StopWhenLateAsync(TimeSpan timeout, string limit)
    {
        if (await _changes.UntilAsync(() => _console.Exit is not null, timeout))
            return;
        _console.Fail($"it reached {limit} of {timeout.TotalSeconds} s");
        await AskAsync(InstanceOperation.Leave);
    }

    async Task LogAsync(InstanceOperation read)
    {
        var lines = new OutputLines(line => Log(ColorCodes.Remove(line)), OutputLines.LogLineBytesMax);
        InstanceResponse response;
        do
        {
            Background.Stopping.ThrowIfCancellationRequested();
            response = await AskAsync(read);
            lines.Add(response.Data, _changes.Now);
        }
        while (response.Exit is null);
        lines.End(_changes.Now);
    }

    Task<InstanceResponse> AskAsync(InstanceOperation operation)
        => _console.ServeAsync(new(instance.Assigned.Id, operation));

    void Log(string text)
    {
        if (instance.App.Current is { } app)
            scope.Log(app, $"[{instance.Name}] {text}");
    }
}

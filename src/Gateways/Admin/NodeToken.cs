namespace QuilActors.Gateways.Admin;

/// <summary>The contents of a node's <c>admin.token</c>. Replacing it ends the dashboard's links and sessions, and the
/// requests that are still running with them.</summary>
sealed class NodeToken(string first)
{
    volatile Version _current = new(first, new(TaskCreationOptions.RunContinuationsAsynchronously));

    public string Value
    {
        get => _current.Value;
        set => Interlocked.Exchange(ref _current, new(value, new(TaskCreationOptions.RunContinuationsAsynchronously)))
            .Replaced.SetResult();
    }

    /// <summary>Handles a request, and aborts it if the token is replaced first.</summary>
    public async Task UntilReplacedAsync(HttpContext http, RequestDelegate handle)
    {
        var (replaced, handling) = (_current.Replaced.Task, handle(http));
        if (await Task.WhenAny(handling, replaced) != handling)
            http.Abort();
        await handling;
    }

    sealed record Version(string Value, TaskCompletionSource Replaced);
}

namespace QuilActors.Sandbox;

/// <summary>Holds back a lookup or a connection until the app's earlier writes are replicated.</summary>
static class OutboundGate
{
    public const string Failure = "the app's earlier writes are not replicated; see `quil status`";

    public static async Task<bool> TryPassAsync(ProcessSpec spec, CancellationToken cancel)
    {
        if (spec.Gate?.Invoke().WaitAsync(cancel) is not { } passing)
            return true;
        await passing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return passing.IsCompletedSuccessfully;
    }
}

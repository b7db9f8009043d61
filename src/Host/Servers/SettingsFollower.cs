using QuilActors.Gateways.Services;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Ports;

namespace QuilActors.Host.Servers;

/// <summary>Keeps a server's files in step with the shared settings, and restarts its node when the table allows it.
/// A node starts from its files alone, so it needs no majority for that. Thread-safe.</summary>
/// <param name="findUnready">Lists the members that cannot serve, including this one.</param>
sealed class SettingsFollower(
    SettingsFiles files, ServicesClient services, Bytes32 self, Func<Task<Bytes32[]>> findUnready) : IAsyncDisposable
{
    const int ProblemCharsMax = 500;

    static readonly TimeSpan Pause = TimeSpan.FromSeconds(1), RefusedPause = TimeSpan.FromSeconds(5);

    readonly SemaphoreSlim _gate = new(1);
    readonly BackgroundWork _work = new();
    volatile Outcome? _outcome;
    byte[]? _sent;

    public enum Next
    {
        Watch,
        Poll,
        Restart,
    }

    public AppliedSettingsView Applied => _outcome?.View ?? new(ServerSettings.New, []);

    /// <summary>They name no values, since the health needs no token.</summary>
    public IEnumerable<HealthIssue> Issues()
    {
        if (_outcome is not { } outcome)
            yield break;
        if (outcome.View.Problem is not null)
            yield return Warning("this server cannot apply the shared settings", "`quil server settings` says why");
        if (outcome.View.RestartWaits is { } reason)
        {
            yield return Warning($"new settings wait for a restart of this server: {reason}",
                $"start or resume the others in `quil server ls`, or run `systemctl restart quil@{files.Name}`");
        }
        foreach (var row in outcome.Differences)
        {
            yield return Warning($"the setting {row.Path} differs from the network's ({row.Origin})",
                "see `quil server settings`, and give all servers one value with "
                + (SharedPaths.Settable.Contains(row.Path) ? $"`quil server set {row.Path}=VALUE`"
                    : "the option of `quil server init`") + $"; {ServerHome.SiteFile} overrides it");
        }

        static HealthIssue Warning(string message, string fix) => new(HealthModel.Settings, false, message, fix);
    }

    public void Start(Func<Task> restart, Action<string> log) => _work.Run(async () =>
    {
        while (!await TryAdvanceAsync(log, _work.Stopping))
            _work.Stopping.ThrowIfCancellationRequested();
        log("the shared settings have changed, so the node restarts");
        await restart();
    });

    /// <exception cref="Refusal">A pair is not valid, or the table is unavailable.</exception>
    public async Task ChangeAsync(IReadOnlyList<string> pairs, CancellationToken cancel)
    {
        var state = await ExclusiveAsync(() => SyncAsync(cancel), cancel);
        if (pairs.Count == 0)
            return;
        if (!state.IsSupported)
            throw TableTransaction.LevelTooLow(SettingsService.Level, SettingsService.Subject);
        var network = state.Settings ?? throw new Refusal(Refusal.Unavailable, $"{files.Name}: {Applied.Problem}");
        var changes = SettingsRequest.Parse(pairs, ServerSettings.Placeholder.Matching(network));
        await AskAsync(SettingsCalls.Change(new(new Dictionary<string, string>(), changes)), cancel);
    }

    /// <exception cref="Refusal">The table is unavailable.</exception>
    public Task<Next> StepAsync(CancellationToken cancel) => ExclusiveAsync(async () =>
    {
        var state = await SyncAsync(cancel);
        if (Applied.RestartWaits is not null)
            return await TryBeginRestartAsync(cancel) ? Next.Restart : Next.Poll;
        if (state.Restart?.Member != $"{self}")
            return Next.Watch;
        if ((await findUnready()).Contains(self))
            return Next.Poll;
        await AskAsync(SettingsCalls.EndRestart(self), cancel);
        return Next.Watch;
    }, cancel);

    public async ValueTask DisposeAsync()
    {
        await _work.DisposeAsync();
        _gate.Dispose();
    }

    /// <returns>Whether the node is to restart now.</returns>
    async Task<bool> TryAdvanceAsync(Action<string> log, CancellationToken cancel)
    {
        try
        {
            var next = await StepAsync(cancel);
            if (next == Next.Restart)
                return true;
            if (next == Next.Poll || _outcome is not { View.RestartWaits: null } seen)
                await Task.Delay(Pause, cancel);
            else if ((await services.AskAsync(SettingsCalls.Watch(seen.Revision), cancel)).IsRefusal)
                await Task.Delay(RefusedPause, cancel);
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancel.IsCancellationRequested)
        {
            var isOutage = e is Refusal { Code: Refusal.Unavailable };
            if (!isOutage)
                log($"cannot follow the shared settings now: {e.Message}");
            await Task.Delay(isOutage ? Pause : RefusedPause, cancel);
        }
        return false;
    }

    async Task<SettingsState> SyncAsync(CancellationToken cancel)
    {
        var state = await AskAsync(SettingsCalls.Get(), cancel);
        try
        {
            var own = files.Read();
            if (state.IsSupported && (state.Settings is null || own.Unsent is not null))
            {
                var values = own.SharedValues();
                var changes = (own.Unsent ?? []).Distinct().ToDictionary(static path => path, values.GetValueOrDefault);
                // Sent again after a failed write, they would undo the changes that others have made since.
                if (_sent?.SequenceEqual(own.ToJson()) != true || state.Settings is null)
                    state = await AskAsync(SettingsCalls.Change(new(values, changes)), cancel);
                _sent = own.ToJson();
            }
            if (_outcome is not { } last || last.Revision != state.Settings?.Revision
                || !last.File.SequenceEqual(own.ToJson()))
                _outcome = Apply(own, state.Settings);
        }
        catch (Exception e) when (SettingsFiles.IsFault(e))
        {
            var problem = string.Concat(SettingsFiles.Describe(e).Take(ProblemCharsMax));
            var revision = state.Settings?.Revision;
            _outcome = new(revision, [], [], new(revision ?? 0, []) { Problem = problem });
        }
        return state;
    }

    /// <param name="network">Null before the upgrade is finished; what was set until then stays on this server.</param>
    Outcome Apply(ServerSettings own, NetworkSettings? network)
    {
        var next = network is null ? own with { Revision = 0, Unsent = null } : own.Following(network);
        if (!next.ToJson().SequenceEqual(own.ToJson()))
            files.Write(next);
        var (needsRestart, differences) = network is null ? (false, []) : files.Compare(next, network);
        var view = new AppliedSettingsView(next.Revision, [.. differences.Select(static row => row.Path)])
        { RestartWaits = needsRestart ? "it is about to restart" : null };
        return new(network?.Revision, next.ToJson(), differences, view);
    }

    async Task<bool> TryBeginRestartAsync(CancellationToken cancel)
    {
        try
        {
            string[] unready = [.. (await findUnready()).Select(static key => $"{key}")];
            await AskAsync(SettingsCalls.BeginRestart(new($"{self}", files.Name, unready)), cancel);
        }
        catch (Refusal refusal) when (refusal.Code == SettingsCalls.NotNow)
        {
            _outcome = _outcome! with { View = Applied with { RestartWaits = refusal.Message } };
            return false;
        }
        // The site file may have been edited during the wait, so the files are checked once more.
        _outcome = _outcome! with { File = [] };
        await SyncAsync(cancel);
        return Applied.RestartWaits is not null;
    }

    async Task<SettingsState> AskAsync(Call call, CancellationToken cancel)
        => SettingsCalls.Read(await services.AskAsync(call, cancel));

    async Task<T> ExclusiveAsync<T>(Func<Task<T>> work, CancellationToken cancel)
    {
        await _gate.WaitAsync(cancel);
        try
        {
            return await work();
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>The result for one revision and one content of <c>server.json</c>.</summary>
    sealed record Outcome(long? Revision, byte[] File, ConfigEntryView[] Differences, AppliedSettingsView View);
}

using QuilActors.Actors.Ports;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Servers;

/// <summary>The steps that keep a server's files in step with the shared settings. A node starts from its files alone,
/// so it needs no majority for that. <see cref="SettingsFollower"/> runs <see cref="StepAsync"/> and
/// <see cref="SyncAsync"/> one at a time; the other members are thread-safe.</summary>
/// <param name="findUnready">Lists the members that cannot serve, including this one.</param>
sealed class SettingsSync(ISettingsFiles files, AskTable table, Bytes32 self, Func<Task<Bytes32[]>> findUnready)
{
    const int ProblemCharsMax = 500;

    /// <summary>The revision that a server shows until it has asked the table.</summary>
    const long Unknown = -1;

    volatile Outcome? _outcome;
    byte[]? _sent;

    public enum Next
    {
        Watch,
        Poll,
        Restart,
    }

    public AppliedSettingsView Applied => _outcome?.View ?? new(Unknown, []);

    public IReadOnlyList<ConfigEntryView> Differences => _outcome?.Differences ?? [];

    /// <param name="state">What <see cref="SyncAsync"/> has just returned.</param>
    /// <exception cref="Refusal">A pair is not valid, or the table is unavailable.</exception>
    public async Task ChangeAsync(IReadOnlyList<string> pairs, SettingsState state, CancellationToken cancel)
    {
        if (pairs.Count == 0)
            return;
        var network = state.Settings ?? throw new Refusal(Refusal.Unavailable, $"{files.Name}: {Applied.Problem}");
        var change = new SettingsChange(new Dictionary<string, string>(), files.Parse(pairs, network));
        SettingsCalls.Read(await table(SettingsCalls.Change(change), cancel));
    }

    /// <exception cref="Refusal">The table is unavailable.</exception>
    public async Task<Next> StepAsync()
    {
        var state = await SyncAsync();
        if (Applied.RestartWaits is not null)
            return await TryBeginRestartAsync() ? Next.Restart : Next.Poll;
        if (state.Restart?.Member != $"{self}")
            return Next.Watch;
        if ((await findUnready()).Contains(self))
            return Next.Poll;
        await AskAsync(SettingsCalls.EndRestart(self));
        return Next.Watch;
    }

    /// <summary>A long poll for a revision other than the one that was applied.</summary>
    public Task<Answer> WatchAsync() => table(SettingsCalls.Watch(_outcome?.Revision));

    /// <summary>Sends what was set on this server, and writes what others have set.</summary>
    /// <exception cref="Refusal">The table is unavailable.</exception>
    public async Task<SettingsState> SyncAsync()
    {
        var state = await AskAsync(SettingsCalls.Get());
        try
        {
            var own = files.Read();
            if (state.Settings is null || own.Unsent is not null)
            {
                var values = own.SharedValues();
                var changes = (own.Unsent ?? []).Distinct().ToDictionary(static path => path, values.GetValueOrDefault);
                // Sent again after a failed write, they would undo the changes that others have made since.
                if (_sent?.SequenceEqual(own.Content) != true || state.Settings is null)
                    state = await AskAsync(SettingsCalls.Change(new(values, changes)));
                _sent = own.Content;
            }
            if (_outcome is not { } last || last.Revision != state.Settings?.Revision
                || !last.File.SequenceEqual(own.Content))
                _outcome = Apply(own, state.Settings);
        }
        catch (Exception e) when (files.ProblemOf(e) is { } cause)
        {
            var (problem, revision) = (string.Concat(cause.Take(ProblemCharsMax)), state.Settings?.Revision);
            _outcome = new(revision, [], [], new(revision ?? 0, []) { Problem = problem });
        }
        return state;
    }

    static Outcome Apply(IStoredSettings own, NetworkSettings? network)
    {
        var written = own.Follow(network);
        var view = new AppliedSettingsView(written.Revision, [.. written.Differences.Select(static row => row.Path)])
        { RestartWaits = written.NeedsRestart ? "it is about to restart" : null };
        return new(network?.Revision, written.Content, written.Differences, view);
    }

    async Task<bool> TryBeginRestartAsync()
    {
        try
        {
            string[] unready = [.. (await findUnready()).Select(static key => $"{key}")];
            await AskAsync(SettingsCalls.BeginRestart(new($"{self}", files.Name, unready)));
        }
        catch (Refusal refusal) when (refusal.Code == SettingsCalls.NotNow)
        {
            _outcome = _outcome! with { View = Applied with { RestartWaits = refusal.Message } };
            return false;
        }
        // The site file may have been edited during the wait, so the files are checked once more.
        _outcome = _outcome! with { File = [] };
        await SyncAsync();
        return Applied.RestartWaits is not null;
    }

    async Task<SettingsState> AskAsync(Call call) => SettingsCalls.Read(await table(call));

    /// <summary>The result for one revision and one content of <c>server.json</c>.</summary>
    sealed record Outcome(long? Revision, byte[] File, ConfigEntryView[] Differences, AppliedSettingsView View);
}

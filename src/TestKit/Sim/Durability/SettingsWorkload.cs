using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.Sim.Scenarios;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Operators change shared settings through any server, and the servers restart for them.</summary>
sealed class SettingsWorkload
{
    public const string Kind = "settings-changes", OneAtATime = "servers-restart-in-turn";
    public const string Restarted = "server-restarted", Unwritable = "settings-not-written";

    /// <summary>The right to restart lapses after five minutes, which begin a little before the restart.</summary>
    static readonly TimeSpan TurnMax = TimeSpan.FromMilliseconds(SettingsService.RestartMsMax * 0.8);

    readonly Cluster _cluster;
    readonly SimSettings _servers;

    /// <summary>When each has begun a restart after which it has not been seen to serve.</summary>
    readonly Dictionary<SimNode, TimeSpan> _restarting = [];

    /// <summary>Each change has a path of its own, so all that were acknowledged must last.</summary>
    readonly List<string> _acknowledged = [];

    public SettingsWorkload(Cluster cluster, SimSettings servers)
    {
        (_cluster, _servers) = (cluster, servers);
        servers.OnRestart = OnRestart;
        servers.OnReady = node => _restarting.Remove(node);
        cluster.Audits.Add(AuditAsync);
    }

    /// <summary>When a server has last stopped for new settings.</summary>
    public TimeSpan? LastRestart { get; private set; }

    public void Add(WorkloadSettings settings) => _cluster.AddClients(settings, async random =>
    {
        var (node, path) = (_cluster.Pick(random), _cluster.NewName("setting"));
        var full = random.Chance(0.25) ? _servers.FilesOf(_cluster.Pick(random)) : null;
        full?.IsFull = true;
        if (await _cluster.RunAsync(node, _ => _servers.FilesOf(node).SetAsync($"{path}=on")) is SettingsState)
            _acknowledged.Add(path);
        await _cluster.SleepAsync(5);
        if (full?.Sync.Applied.Problem is not null)
            _cluster.World.Hit(Unwritable);
        full?.IsFull = false;
    });

    void OnRestart(SimNode node)
    {
        var now = _cluster.World.Now;
        _cluster.World.Hit(Restarted);
        _cluster.Note($"{node} restarts for new settings");
        var other = _restarting.FirstOrDefault(one => one.Key != node && now - one.Value < TurnMax).Key;
        _cluster.Check(OneAtATime, node.Name, other is null ? null : $"it restarts before {other} serves again");
        LastRestart = _restarting[node] = now;
    }

    /// <summary>Every server must run with the network's settings, and have given its turn back.</summary>
    async Task<string?> AuditAsync()
    {
        var answer = await _cluster.CallAsync(_cluster.Nodes[0], SettingsCalls.Get());
        if (answer.Code == Refusal.Unavailable || SettingsCalls.Read(answer) is not { Settings: { } network } state)
            return "the shared settings cannot be read";
        if (_acknowledged.Except(network.Values.Keys).FirstOrDefault() is { } lost)
            return $"the network has lost {lost}";
        foreach (var node in _cluster.Nodes)
        {
            var files = _servers.FilesOf(node);
            if (network.Values.Keys.Except(files.Running.Keys).FirstOrDefault() is { } missing)
                return $"{node} runs without {missing}: {files.Sync.Applied}";
            if (state.Restart?.Name == node.Name)
                return $"{node} has kept its turn to restart";
        }
        return null;
    }
}

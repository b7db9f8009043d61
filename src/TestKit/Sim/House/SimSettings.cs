using System.Text;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Ports;
using QuilActors.Actors.Servers;
using QuilActors.Actors.Services;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Settings;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Stands in for the settings files and the service manager of servers, which run the production
/// <see cref="SettingsFollower"/>. Every path is shared, and every value is valid.</summary>
sealed class SimSettings
{
    readonly Dictionary<SimNode, SimSettingsFiles> _files = [];

    /// <summary>Whether a changed value needs a restart.</summary>
    public bool Restarts { get; init; } = true;

    /// <summary>Called when a node is about to stop for new settings.</summary>
    public Action<SimNode>? OnRestart { get; set; }

    /// <summary>Called when a survey finds that a node can serve.</summary>
    public Action<SimNode>? OnReady { get; set; }

    /// <summary>Lets a test plant a fault in the calls of the followers.</summary>
    public Func<Call, Call> Tamper { get; set; } = static call => call;

    /// <summary>Those of the node's latest process.</summary>
    public SimSettingsFiles FilesOf(SimNode node) => _files[node];

    public void Start(SimNodeContext context, NodePorts ports, IActorRef os)
    {
        var (world, node, life) = (context.World, context.Node, context.Node.Starts);
        var files = _files[node] = new(node, ports.Identity.PublicKey, _files.GetValueOrDefault(node), Restarts);
        var table = new TableClient(os);
        files.Sync = new(files, (call, cancel) => table.AskAsync(Tamper(call), cancel), files.Key, FindUnreadyAsync);
        files.Follower = context.System.ActorOf(
            SettingsFollower.Props(files.Sync, RestartAsync), SettingsFollower.Name);

        Task<Bytes32[]> FindUnreadyAsync()
        {
            List<Bytes32> unready = [];
            foreach (var other in world.Core.Where(_files.ContainsKey))
            {
                if (other is { IsUp: true, View: HouseView { Feed.Status.Health.Ready: true } }
                    && !world.Net.IsBlocked(node, other))
                    OnReady?.Invoke(other);
                else
                    unready.Add(_files[other].Key);
            }
            return Task.FromResult(unready.ToArray());
        }

        Task RestartAsync()
        {
            OnRestart?.Invoke(node);
            world.After(TimeSpan.Zero, () =>
            {
                if (node.Starts == life)
                    node.Stop(node.Start);
            });
            return Task.CompletedTask;
        }
    }
}

/// <summary>A server's copy of the shared settings, and the values with which its process has started.</summary>
sealed class SimSettingsFiles : ISettingsFiles, IStoredSettings
{
    readonly int _disk;
    readonly bool _restarts;
    readonly SortedDictionary<string, string> _stored = new(StringComparer.Ordinal);
    long _revision = -1;

    /// <summary>It continues with the files of the earlier process, unless the disk was lost since.</summary>
    public SimSettingsFiles(SimNode node, Bytes32 key, SimSettingsFiles? earlier, bool restarts)
    {
        (Name, Key, _disk, _restarts) = (node.Name, key, node.Wipes, restarts);
        if (earlier?._disk == _disk)
            (_stored, _revision) = (new(earlier._stored, StringComparer.Ordinal), earlier._revision);
        Running = _stored.ToDictionary();
    }

    public string Name { get; }

    public Bytes32 Key { get; }

    public IReadOnlyDictionary<string, string> Running { get; }

    /// <summary>While set, writes fail.</summary>
    public bool IsFull { get; set; }

    public SettingsSync Sync { get; set; } = null!;

    public IActorRef Follower { get; set; } = null!;

    public byte[] Content => Encoding.UTF8.GetBytes($"{_revision} {string.Concat(_stored)}");

    public IReadOnlyList<string>? Unsent => null;

    public IStoredSettings Read() => this;

    public IReadOnlyDictionary<string, string> SharedValues() => _stored;

    public string? ProblemOf(Exception fault) => (fault as IOException)?.Message;

    public IReadOnlyDictionary<string, string?> Parse(IEnumerable<string> pairs, NetworkSettings network)
        => pairs.Select(static pair => pair.Split('=', 2))
            .ToDictionary(static pair => pair[0], static pair => pair[1] is "" ? null : pair[1]);

    public WrittenSettings Follow(NetworkSettings? network)
    {
        if (network is not null && network.Revision != _revision)
        {
            if (IsFull)
                throw new IOException("no space is left on the device");
            foreach (var (path, value) in network.Values.Where(one => one.Value.Revision > _revision))
            {
                if (value.Text is null)
                    _stored.Remove(path);
                else
                    _stored[path] = value.Text;
            }
            _revision = network.Revision;
        }
        var isChanged = _stored.Count != Running.Count || _stored.Except(Running).Any();
        return new(Content, _revision, _restarts && isChanged, []);
    }

    /// <summary>Does what <c>quil server set</c> asks of this server.</summary>
    /// <returns>The table's state before the change, or a <see cref="Refusal"/>.</returns>
    public async Task<object?> SetAsync(params string[] pairs)
    {
        try
        {
            var state = await SettingsFollower.SyncAsync(Follower);
            await Sync.ChangeAsync(pairs, state, default);
            return state;
        }
        catch (Refusal refusal)
        {
            return refusal;
        }
    }
}

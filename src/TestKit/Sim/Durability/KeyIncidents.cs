using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Wire;
using QuilActors.TestKit.Sim.House;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Rotations and revocations, with members that are offline or are killed at any step.</summary>
sealed class KeyIncidents
{
    public const string OneHistory = "one-key-history";

    public const string Rotated = "key-rotated", Revoked = "member-revoked", Missed = "key-change-missed",
        Interrupted = "key-change-interrupted";

    /// <summary>With fewer members, nothing becomes final without the revoked one.</summary>
    const int MembersToRevoke = 4;

    readonly Cluster _cluster;
    readonly Incidents _incidents;
    readonly HouseNetwork _network;
    readonly SimRandom _random;
    readonly SimOwner _owner;
    KeyHistory _longest = KeyHistory.Empty;

    public KeyIncidents(Cluster cluster, Incidents incidents, HouseNetwork network)
    {
        (_cluster, _incidents, _network, _random) = (cluster, incidents, network, cluster.World.Stream("keys"));
        _owner = new SimOwner(network, _random);
        incidents.Admit = node => _longest.IsEmpty ? Task.CompletedTask
            : ChangeAsync(new AdmitNode(KeyOf(node)), [.. cluster.Nodes.Except([node])], spare: 0);
        cluster.World.On<KeysChanged>((node, changed) =>
        {
            _longest = changed.History.StartsWith(_longest) ? changed.History : _longest;
            cluster.Check(OneHistory, "keys", _longest.StartsWith(changed.History) ? null : $"{node} has diverged");
        });
        cluster.Audits.Add(() => Task.FromResult(cluster.Nodes
            .Where(node => (node.View as HouseView)?.Keys!.Current.History.Hash != _longest.Hash)
            .Select(static node => $"{node} lacks the newest keys").FirstOrDefault()));
    }

    public async Task RotateAsync()
    {
        var nodes = _random.Shuffle(_cluster.Nodes);
        _cluster.RecordFault($"rotate to key epoch {_longest.Epoch + 1}");
        var rotation = _owner.Rotate(_longest.Epoch + 1, nodes.Select(KeyOf), isCompromised: _random.Chance(0.5));
        await ChangeAsync(new RotateKey(rotation), nodes, spare: (nodes.Length - 1) / 2);
        _cluster.World.Hit(Rotated);
    }

    /// <summary>The node runs, and clients use it, until it is revoked.</summary>
    public async Task RevokeAsync()
    {
        if (_cluster.Nodes.Count < MembersToRevoke)
        {
            await _incidents.JoinAsync();
            return;
        }
        var nodes = _random.Shuffle(_cluster.Nodes);
        // A removed member counts for finality until a checkpoint without it is final, and two of five would stop it.
        var settling = 4 * (ulong)_network.Genesis.Profile.CheckpointFrames;
        while (await Convergence.StandingAsync(_cluster, nodes[0]) is { Changed: > 0 } standing
            && standing.Head < standing.Changed + settling)
            await _cluster.SleepAsync(1);
        _cluster.RecordFault($"revoke {nodes[0]}");
        await ChangeAsync(new RevokeNode(KeyOf(nodes[0])), nodes[1..], spare: (nodes.Length - 3) / 2);
        _cluster.World.Hit(Revoked);
        _cluster.World.Remove(nodes[0]);
    }

    /// <summary>Repeats the request through random members until it succeeds, as an operator would. Up to
    /// <paramref name="spare"/> of them are offline meanwhile.</summary>
    async Task ChangeAsync(ChangeKeys change, SimNode[] members, int spare)
    {
        var offline = members[.._random.Below(spare + 1)];
        var online = members[offline.Length..];
        var bringBack = offline.Length == 0 ? null
            : _random.Chance(0.5) ? _incidents.TakeDown(offline) : _incidents.Cut(offline, online);
        for (var kills = _random.Below(3); await TryAsync(change, online, isKilled: kills > 0) is { } failure; kills--)
        {
            _cluster.Incident = $"{change.GetType().Name} failed: {failure}";
            await _cluster.SleepAsync(2);
        }
        if (bringBack is null)
            return;
        _cluster.World.Hit(Missed);
        await _cluster.SleepAsync(6);
        bringBack();
    }

    async Task<string?> TryAsync(ChangeKeys change, SimNode[] online, bool isKilled)
    {
        var answer = _cluster.AskAsync(_random.Pick(online), static actors => actors.Keys, change);
        if (isKilled)
        {
            await _cluster.SleepAsync(_random.Uniform(TimeSpan.Zero, TimeSpan.FromMilliseconds(20)).TotalSeconds);
            if (!answer.IsCompleted)
                _cluster.World.Hit(Interrupted);
            var restart = _incidents.TakeDown(_random.Shuffle(online)[_random.Below(online.Length)..]);
            await _cluster.SleepAsync(1);
            restart();
        }
        return await answer is not KeyOutcome outcome ? "no answer"
            : outcome.Result == KeyResult.Done ? null : outcome.Message;
    }

    Bytes32 KeyOf(SimNode node) => _network.IdentityOf(node).PublicKey;
}

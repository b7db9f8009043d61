using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>A move of the node, or of some shards, to another machine.</summary>
/// <param name="Time">When this machine observed it.</param>
/// <param name="Shards">Formatted by <see cref="ShardSpread.Tell"/>; empty for a change of leader.</param>
/// <param name="From">The name of the previous machine.</param>
/// <param name="To">The name of the new machine.</param>
sealed record MachineMove(Instant Time, string Shards, string From, string To);

/// <summary>The last moves that one machine has seen since it started.</summary>
sealed class MoveLog
{
    /// <summary>Older ones are forgotten.</summary>
    public const int MovesMax = 100;

    readonly List<MachineMove> _moves = [];
    readonly Dictionary<uint, string> _places = [];
    Dictionary<string, string> _told = [];
    Machine? _leader;

    /// <summary>The newest first.</summary>
    public IReadOnlyList<MachineMove> Moves => [.. _moves];

    /// <summary>Records a move when a machine starts to report a shard, because the last report of a failed machine
    /// still lists its shards.</summary>
    public void OnState(ClusterState state, Instant now)
    {
        if (state.Leader is { } leader && leader.Epoch > (_leader?.Epoch ?? 0))
        {
            if (_leader is not null && _leader.Address != leader.Address)
                Add(new MachineMove(now, "", _leader.Name, leader.Name));
            _leader = leader;
        }
        foreach (var machine in state.Machines.Select(static one => one.Machine))
        {
            var before = _told.GetValueOrDefault(machine.Address, "");
            if (before != machine.Shards)
                OnTaken(machine.Name, [.. ShardSpread.Read(machine.Shards).Except(ShardSpread.Read(before))], now);
        }
        _told = state.Machines.ToDictionary(static one => one.Machine.Address, static one => one.Machine.Shards);
    }

    void OnTaken(string machine, uint[] shards, Instant now)
    {
        foreach (var from in shards.GroupBy(shard => _places.GetValueOrDefault(shard, machine))
            .Where(from => from.Key != machine))
            Add(new MachineMove(now, ShardSpread.Tell([.. from.Select(static one => (int)one)]), from.Key, machine));
        foreach (var shard in shards)
            _places[shard] = machine;
    }

    void Add(MachineMove move)
    {
        _moves.Insert(0, move);
        if (_moves.Count > MovesMax)
            _moves.RemoveAt(MovesMax);
    }
}

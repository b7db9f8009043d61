using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>Round-robin selection of workers that skips those that recently timed out.</summary>
sealed class WorkerTurns
{
    /// <summary>How long a worker is skipped, unless it restarts.</summary>
    public static readonly TimeSpan Rest = TimeSpan.FromMinutes(10);

    readonly List<(string Address, Instant Started, Instant Until)> _silent = [];
    uint _turn;

    /// <returns>Null when there is none to ask.</returns>
    public Machine? Next(IEnumerable<Machine> workers, Instant now)
    {
        _silent.RemoveAll(one => one.Until <= now);
        return workers.Where(one => !IsSilent(one)).ToArray() is [_, ..] ready ? ready[_turn++ % ready.Length] : null;
    }

    public void OnSilent(Machine worker, Instant now)
    {
        if (!IsSilent(worker))
            _silent.Add((worker.Address, worker.Started, now + Rest));
    }

    bool IsSilent(Machine worker)
        => _silent.Exists(one => (one.Address, one.Started) == (worker.Address, worker.Started));
}

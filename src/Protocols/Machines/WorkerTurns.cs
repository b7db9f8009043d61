using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Machines;

/// <summary>Which machine is asked next: one after the other, but none that was silent lately. A machine of an older
/// version never answers, and whoever waits for it waits in vain.</summary>
public sealed class WorkerTurns
{
    /// <summary>Unless its process is started again.</summary>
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

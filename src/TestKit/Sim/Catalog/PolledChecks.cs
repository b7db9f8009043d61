namespace QuilActors.TestKit.Sim.Catalog;

/// <summary>Polls liveness checks that query nodes. Queries create events themselves, so they run once per virtual
/// second rather than after every event.</summary>
sealed class PolledChecks(World world)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    (string Name, TimeSpan At, bool Holds)? _last;

    public bool Holds(string name, Func<bool> ask)
    {
        if (_last is { } last && last.Name == name && world.Now < last.At + Interval)
            return last.Holds;
        var holds = ask();
        _last = (name, world.Now, holds);
        return holds;
    }
}

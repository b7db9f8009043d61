using QuilActors.TestKit.Sim.Durability;
using QuilActors.TestKit.VirtualTime;

namespace QuilActors.Simulation.Tests.Years;

enum WeeklyAction
{
    None,
    Absence,
    Wipe,
    Replacement,
    Restore,
    Rotation,
    Upgrade,
    Deploys,
}

/// <summary>The action of each week. A new disk would hide growth, so the weeks in which sizes are measured have no
/// restore, and spare the disk of one server.</summary>
sealed record YearPlan(WeeklyAction[] Before, WeeklyAction[] Measured, WeeklyAction[] After)
{
    const int Weeks = 52, WeeksBefore = 18;

    static WeeklyAction[] Actions => Enum.GetValues<WeeklyAction>()[1..];

    /// <summary>Each action once, and then weeks with writes only.</summary>
    public static YearPlan Short(SimRandom random, int quietWeeks)
        => new(random.Shuffle(Actions), new WeeklyAction[quietWeeks], []);

    public static YearPlan Whole(SimRandom random)
    {
        return new(
            random.Shuffle([.. Actions, .. Draw(WeeksBefore - Actions.Length, Actions)]),
            Draw(Weeks - WeeksBefore - 1, [.. Actions.Except([WeeklyAction.Restore])]),
            [WeeklyAction.Restore]);

        WeeklyAction[] Draw(int weeks, WeeklyAction[] from)
            => [.. Enumerable.Range(0, weeks).Select(_ => random.Pick(from))];
    }
}

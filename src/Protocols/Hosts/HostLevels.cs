using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Protocols.Hosts;

/// <summary>Hosts have no vote, but read what a level allows, so the level waits for them.</summary>
static class HostLevels
{
    /// <summary>Whether there is a further level, whose vote has not begun.</summary>
    public static bool MayWait(UpgradeView view) => view.Level < view.Highest && !view.IsRising;

    /// <param name="without">The hosts and members that the operator excludes, as typed.</param>
    /// <returns>Null if the vote for that level may start.</returns>
    public static UpgradeRefusal? Refusal(IReadOnlyList<ListedHost> hosts, int level, IReadOnlyList<string> without)
    {
        var older = hosts.Where(one => !(one.Level >= level) && !without.Any(text => IsNamed(one, text))).ToList();
        return older is [] ? null : new(
            $"not all hosts are ready for level {level}: " + string.Join(", ", older.Select(one
                => $"{one.Row.Name} {(one.Level is { } own ? $"supports only level {own}" : "has never answered")}")),
            $"run the new version on them, or add --without {string.Join(',', older.Select(one => one.Row.Name))}");
    }

    public static bool IsNamed(ListedHost host, string text)
        => host.Row.Name.Equals(text, StringComparison.OrdinalIgnoreCase);
}

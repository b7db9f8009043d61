using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>Why the level cannot be raised now.</summary>
sealed record UpgradeRefusal(string Message, string Remedy, bool IsUnknownMember = false);

/// <summary>Decides whether an operator may start the vote that raises the level.</summary>
static class UpgradeCheck
{
    /// <param name="self">The address of the node that would vote first.</param>
    /// <param name="without">The members that the operator excludes, as typed.</param>
    /// <returns>Null if the vote may start.</returns>
    public static UpgradeRefusal? Refusal(UpgradeView view, Bytes32 self, IReadOnlyList<string> without)
    {
        if (without.FirstOrDefault(text => !view.Members.Any(member => IsNamed(member, text))) is { } unknown)
            return new($"'{unknown}' is not a member", "`quil upgrade` lists the members", IsUnknownMember: true);
        var unready = Unready(view).Where(member => !without.Any(text => IsNamed(member, text))).ToList();
        var voters = view.Members.Where(member => IsActive(member) && member.Supports >= view.Highest).ToList();
        var needed = Voter.QuorumSize(view.Members.Count(IsActive));
        const string install = "run the new version on every machine of every member";
        if (unready.Count > 0)
        {
            return new($"not all members are ready for level {view.Highest}: {Describe(unready)}",
                voters.Count < needed ? install : $"{install}, or add --without "
                    + string.Join(',', Unready(view).Select(static member => member.Name)));
        }
        if (voters.Count < needed)
        {
            return new($"level {view.Highest} needs the votes of {needed} active members, but "
                + Describe(Unready(view)), install);
        }
        return voters.Exists(member => member.Address == self) ? null
            : new("only an active member that supports the new level can start the vote",
                $"run the command on {voters[0].Name}");
    }

    /// <summary>What the operator should do next; null if no upgrade is pending.</summary>
    public static string? NextStep(UpgradeView view)
    {
        var older = view.Members.Where(member => member.Supports < view.Members.Max(static one => one.Supports)
            || member.Supports < view.Highest).Select(static member => member.Name).ToList();
        return view.IsRising ? "wait until the votes for the next level are final"
            : older.Count > 0 ? $"install the new version on every machine of {string.Join(", ", older)}"
            : view.Level >= view.Highest ? null
            : Unready(view).Any() ? $"start all members, then run `quil upgrade finish`: {Describe(Unready(view))}"
            : $"run `quil upgrade finish` to raise it to level {view.Highest}";
    }

    /// <summary>The members that are known to be older, and the active ones that do not answer.</summary>
    static IEnumerable<MemberLevelView> Unready(UpgradeView view)
        => view.Members.Where(member => member.Supports is { } level ? level < view.Highest : IsActive(member));

    static string Describe(IEnumerable<MemberLevelView> members) => string.Join(", ", members.Select(
        static member => member.Supports is { } level
            ? $"{member.Name} supports only level {level}" : $"{member.Name} does not answer"));

    static bool IsActive(MemberLevelView member) => member.State == nameof(MemberState.Active);

    static bool IsNamed(MemberLevelView member, string text)
        => member.Name.Equals(text, StringComparison.OrdinalIgnoreCase)
            || (CoinAddress.TryParse(text, out var id, out _) && (id == member.Address || id == member.PublicKey));
}

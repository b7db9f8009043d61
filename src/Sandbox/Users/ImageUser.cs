using System.Globalization;

namespace QuilActors.Sandbox;

/// <summary>The user that a container starts as.</summary>
sealed record ImageUser(int Id, int Group, int[] Groups, string Home)
{
    /// <summary>The highest group that it is not in.</summary>
    public int SpareGroup()
        => Enumerable.Range(1, ServiceRules.IdCount).Select(step => ServiceRules.IdCount - step).Except(Groups).First();

    /// <summary>Resolves <c>USER[:GROUP]</c> as Docker does. A number needs no entry in the image's files.</summary>
    /// <exception cref="Refusal">The image has no such name.</exception>
    public static ImageUser Resolve(string? setting, string passwd, string groups)
    {
        const int idField = 2, groupField = 3, membersField = 3, homeField = 5;
        var parts = $"{setting}:".Split(':', StringSplitOptions.TrimEntries);
        var (user, group) = (parts[0] is "" ? "0" : parts[0], parts[1]);
        var account = Find(passwd, user);
        var id = IdOf("user", account?[idField] ?? user);
        var home = account?.ElementAtOrDefault(homeField) is [_, ..] listed ? listed : "/";
        var primary = IdOf("group", group is "" ? account?[groupField] ?? "0" : Find(groups, group)?[idField] ?? group);
        var others = Rows(groups).Where(row => group is "" && row[membersField].Split(',').Contains(account?[0]));
        return new(id, primary, [.. others.Select(row => IdOf("group", row[idField])).Union([primary])], home);

        static string[]? Find(string table, string key)
            => Rows(table).FirstOrDefault(row => row[key.All(char.IsAsciiDigit) ? idField : 0] == key);
    }

    static IEnumerable<string[]> Rows(string table)
        => table.Split('\n').Select(line => line.Trim().Split(':')).Where(row => row.Length >= 4);

    static int IdOf(string kind, string text) => text == "root" ? 0
        : ushort.TryParse(text, CultureInfo.InvariantCulture, out var id) ? id
        : throw new Refusal(Refusal.Invalid,
            $"the {kind} '{text}' is neither a name in the image nor a number below {ServiceRules.IdCount}");
}

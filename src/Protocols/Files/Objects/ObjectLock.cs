using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Files.Objects;

/// <summary>A bucket's object lock configuration, with the default retention for new versions.</summary>
/// <param name="Mode">Null without such a default.</param>
sealed record ObjectLock(string? Mode, int Days, int Years)
{
    public const string Root = "ObjectLockConfiguration";

    /// <summary>The setting without a default.</summary>
    public const string Enabled = $"<{Root}><ObjectLockEnabled>Enabled</ObjectLockEnabled></{Root}>";

    /// <summary>The system metadata names for a <see cref="Retention"/> and a legal hold given at upload.</summary>
    public const string RetentionNote = ObjectRules.NotePrefix + "retention";
    public const string HoldNote = ObjectRules.NotePrefix + "hold";

    public const string On = "ON", Off = "OFF";

    public static ObjectLock Parse(string text)
    {
        const string Period = "InvalidRetentionPeriod";
        var root = SettingXml.Parse(text, Root).Only("ObjectLockEnabled", "Rule");
        root.Choice("ObjectLockEnabled", "Enabled");
        if (root.One("Rule")?.Only("DefaultRetention").One("DefaultRetention") is not { } rule)
            return new ObjectLock(null, 0, 0);
        var mode = rule.Only("Mode", "Days", "Years").Choice("Mode", Retention.Governance, Retention.Compliance);
        var (days, years) = (rule.Number("Days", 1, 36_500, Period), rule.Number("Years", 1, 100, Period));
        return days is null == years is null ? throw SettingXml.Malformed("DefaultRetention needs either Days or Years")
            : new ObjectLock(mode, (int)(days ?? 0), (int)(years ?? 0));
    }

    public static bool IsAsked(IReadOnlyDictionary<string, string> notes)
        => notes.ContainsKey(RetentionNote) || notes.ContainsKey(HoldNote);

    public Retention? DefaultFrom(Instant now) => Mode is null ? null : new Retention(Mode == Retention.Compliance,
        new Instant(new DateTime(now.Ticks, DateTimeKind.Utc).AddYears(Years).AddDays(Days).Ticks));
}

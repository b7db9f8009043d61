using System.Globalization;
using QuilActors.Hocon;
using QuilActors.Protocols.Consensus;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.journal.keep</c>: a number of frames, an age, a size, or all.</summary>
static class KeepReader
{
    const string Key = "keep";

    public static KeepRule Read(HoconReader c, SettingsProblems problems)
    {
        var text = c.Text(Key).Trim();
        var (rule, fault) = Parse(text);
        if (fault is not null && c.Has(Key))
            problems.Add($"{c.FullPath}.{Key}", fault);
        return rule;
    }

    static (KeepRule Rule, string? Fault) Parse(string text)
    {
        if (text.Equals("all", StringComparison.OrdinalIgnoreCase))
            return (KeepRule.All, null);
        if (text.EndsWith("frames", StringComparison.OrdinalIgnoreCase))
        {
            return ulong.TryParse(text[..^"frames".Length].Trim(), NumberStyles.None, CultureInfo.InvariantCulture,
                out var frames) && frames >= KeepRule.FramesMin
                ? (new KeepRule(Frames: frames), null)
                : Wrong($"must be at least {KeepRule.FramesMin} frames");
        }
        // A bare number could be a count, an age or a size.
        if (text.Length > 0 && char.IsAsciiDigit(text[^1]))
            return Wrong("needs a unit: 100000 frames, 7 d, 800 MiB, or all");
        if (Units.TryDuration(text, out var nanoseconds, out _))
        {
            var age = TimeSpan.FromTicks(nanoseconds / TimeSpan.NanosecondsPerTick);
            return age >= KeepRule.AgeMin ? (new KeepRule(Age: age), null)
                : Wrong($"must be at least {KeepRule.AgeMin.TotalHours} h");
        }
        if (Units.TryBytes(text, out var bytes, out _))
        {
            return bytes >= KeepRule.BytesMin ? (new KeepRule(Bytes: bytes), null)
                : Wrong($"must be at least {KeepRule.BytesMin >> 20} MiB");
        }
        return Wrong("must be a count (100000 frames), an age (7 d), a size (800 MiB), or all");
    }

    static (KeepRule, string?) Wrong(string fault) => (KeepRule.All, fault);
}

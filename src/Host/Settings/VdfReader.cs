using System.Globalization;
using QuilActors.Hocon;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.vdf</c>.</summary>
static class VdfReader
{
    /// <summary>The value that accepts whatever the genesis specifies.</summary>
    const string Genesis = "genesis";

    const int ThreadsMax = 64;

    public static VdfSettings Read(HoconReader c, SettingsProblems problems)
    {
        var profile = Profile(c, problems);
        var settings = new VdfSettings(
            profile, Difficulty(c, profile, problems), c.Int("threads", 1, ThreadsMax),
            c.Int("proof-workers", 1, ThreadsMax), c.OneOf<VdfPathSetting>("path"), c.Int("slice", 64, 65_536),
            Verify(c.Child("verify")));
        c.Done();
        return settings;
    }

    static VdfVerifySettings Verify(HoconReader c)
    {
        var settings = new VdfVerifySettings(
            c.Int("workers", 1, ThreadsMax), c.Int("mailbox", 1, 65_536), c.Int("discriminant-cache", 1, 1 << 20),
            c.Int("peer-burst", 1, 1024),
            c.Duration("peer-refill", TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1)));
        c.Done();
        return settings;
    }

    static VdfProfile? Profile(HoconReader c, SettingsProblems problems)
    {
        var name = c.Text("profile").ToLowerInvariant();
        if (!VdfProfile.TryFind(name, out var profile) && name != Genesis)
            problems.Add($"{c.FullPath}.profile",
                $"'{name}' is not a valid profile: use one of {Genesis}, {string.Join(", ", VdfProfile.All)}");
        return profile;
    }

    static uint? Difficulty(HoconReader c, VdfProfile? profile, SettingsProblems problems)
    {
        var text = c.Text("difficulty");
        if (text.Equals(Genesis, StringComparison.OrdinalIgnoreCase))
            return null;
        var max = profile?.DifficultyMax ?? VdfProfile.All.Max(one => one.DifficultyMax);
        if (uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var difficulty)
            && difficulty >= 1 && difficulty <= max)
            return difficulty;
        problems.Add($"{c.FullPath}.difficulty", $"must be {Genesis} or 1..{max}");
        return null;
    }
}

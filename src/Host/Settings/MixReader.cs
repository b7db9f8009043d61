using QuilActors.Actors.Contracts;
using QuilActors.Actors.Ports;
using QuilActors.Hocon;
using QuilActors.Protocols.Comms.Mix;

namespace QuilActors.Host.Settings;

/// <summary>Reads <c>quil.mix</c>.</summary>
static class MixReader
{
    /// <summary>The largest batch for which the shares of one layer fit into one request.</summary>
    const int SlotsMax = 48 * 48;

    enum LowRedundancy
    {
        Abort,
        FinishUnchecked,
    }

    public static MixSettings Read(HoconReader c, SettingsProblems problems)
    {
        var slots = c.Int("slots", 64, SlotsMax);
        var rules = new MixRules
        {
            Side = (int)Math.Sqrt(slots),
            Layers = c.Int("layers", 4, 15),
            Dealers = c.Int("dealers", 2, 3),
            Redundancy = c.Int("redundancy", 2, 6),
            BoxBytes = SendMixed.BoxBytes,
            FinishesUnchecked = c.OneOf<LowRedundancy>("low-redundancy") == LowRedundancy.FinishUnchecked,
            Round = c.Duration("round", TimeSpan.FromMilliseconds(500), TimeSpan.FromMinutes(5)),
            Timeout = c.Duration("timeout", TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(1)),
        };
        if (rules.Slots != slots)
        {
            problems.Add($"{c.FullPath}.slots",
                $"must be a square, like {rules.Slots} or {(rules.Side + 1) * (rules.Side + 1)}");
        }
        var rate = c.Bytes("link-rate", 1);
        if (rate > 0 && rules.Round > TimeSpan.Zero && rules.ShuffleBytes > rate * rules.Round.TotalSeconds)
        {
            problems.Add($"{c.FullPath}.link-rate",
                $"a mixer would send {Math.Ceiling(rules.ShuffleBytes / rules.Round.TotalSeconds / (1 << 20))} MiB a "
                + "second; raise this limit, or use fewer slots or a longer round");
        }
        var settings = new MixSettings
        {
            Run = c.OneOf<MixRun>("run"),
            Awake = c.Duration("awake", TimeSpan.FromSeconds(10), TimeSpan.FromDays(1)),
            Rules = rules,
        };
        c.Done();
        return settings;
    }
}

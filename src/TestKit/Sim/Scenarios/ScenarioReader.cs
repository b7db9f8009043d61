using System.Globalization;
using System.Text.RegularExpressions;
using QuilActors.Hocon;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Stripes;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Reads the scenario language: HOCON below <c>sim</c>. An unknown key or name is an error with file, line and
/// suggestion; so is an action on a node that is not there.</summary>
sealed partial class ScenarioReader
{
    /// <summary>Once in four months, which keeps random intervals from overflowing.</summary>
    const double RateMin = 1e-7;

    /// <summary>One per ten ticks; with zero-length intervals, virtual time would not advance.</summary>
    const double RateMax = 1e6;

    readonly HoconObject _tree;
    readonly ISimCatalog _catalog;
    readonly SettingsProblems _problems = new();
    readonly ActionReader _actions;

    ScenarioReader(HoconObject tree, ISimCatalog catalog)
    {
        (_tree, _catalog) = (tree, catalog);
        _actions = new ActionReader(_problems);
    }

    /// <summary>The scenario that is run without a file.</summary>
    public static string DefaultText { get; } = ReadDefault();

    /// <summary>Reads a file over the defaults.</summary>
    /// <exception cref="HoconException">The file is missing or is not valid HOCON.</exception>
    /// <exception cref="SettingsException">All that is wrong in it.</exception>
    public static Scenario File(string path, ISimCatalog catalog, params string[] sets)
        => Read([HoconLayer.OfFile(path)], catalog, sets);

    /// <summary>Reads a text.</summary>
    /// <exception cref="HoconException">The text is not valid HOCON.</exception>
    /// <exception cref="SettingsException">All that is wrong in it.</exception>
    public static Scenario Text(string text, string source, ISimCatalog catalog, params string[] sets)
        => Read([HoconLayer.OfText(text, source)], catalog, sets);

    /// <summary>The default scenario.</summary>
    public static Scenario Default(ISimCatalog catalog, params string[] sets)
        => Text(DefaultText, "default.conf", catalog, sets);

    static Scenario Read(HoconLayer[] layers, ISimCatalog catalog, string[] sets)
    {
        var tree = HoconDocument.LoadLayers([.. layers, .. sets.Select(HoconLayer.OfSet)]);
        var reader = new ScenarioReader(tree, catalog);
        var scenario = reader.ReadSim(new HoconReader(tree, "sim", reader._problems));
        reader._problems.ThrowIfAny();
        return scenario;
    }

    Scenario ReadSim(HoconReader c)
    {
        var nodes = c.IntOrNull("nodes", 1, 100_000) ?? 32;
        _actions.Nodes = nodes;
        var (random, at, points) = Faults(c.ChildOrNull("faults"));
        var scenario = new Scenario
        {
            Seed = (ulong)(c.LongOrNull("seed", 0) ?? 1),
            Nodes = nodes,
            Core = c.IntOrNull("core", 1, nodes),
            Horizon = c.DurationOrNull("horizon", TimeSpan.Zero, TimeSpan.FromDays(1)) ?? TimeSpan.FromMinutes(10),
            System = Name(c, "system", c.TextOrNull("system") ?? "house", _catalog.Systems.Keys),
            Crypto = c.OneOfOrNull<CryptoMode>("crypto") ?? CryptoMode.Fake,
            Pace = c.OneOfOrNull<Pace>("pace") ?? Pace.Slow,
            Squaring = c.DurationOrNull("squaring", TimeSpan.FromMicroseconds(1), TimeSpan.FromSeconds(1)),
            Keep = c.IntOrNull("keep", 1),
            DishonestSeats = c.IntOrNull("dishonest-seats", 0) ?? 0,
            Chaos = ChaosOf(c),
            Workload = c.Has("workload") ? [.. c.List("workload").Select(Workload)] : [],
            Random = random,
            At = at,
            Notes = _actions.Notes,
            FaultPoints = points,
            Always = Names(c, "always", _catalog.Always.Keys) ?? ["builtin"],
            Eventually = c.Has("eventually") ? [.. c.List("eventually").Select(Eventually)] : [],
            Sometimes = Names(c, "sometimes", _catalog.Sometimes.Keys) ?? [],
        };
        scenario = Levels(c, Holders(c, Links(c, scenario)));
        c.Done();
        if (_catalog.Misfit(scenario) is { } misfit)
            _problems.Add("sim.system", misfit);
        if (scenario is { Crypto: CryptoMode.Real, Nodes: > 16 })
            _problems.Add("sim.nodes", "must be at most 16 with crypto = real");
        if (scenario is { Crypto: CryptoMode.Real, Pace: not Pace.Slow })
            _problems.Add("sim.pace", "requires crypto = fake: real VDF proofs are too slow for this pace");
        if (scenario.Keep is null && scenario.Always.Contains("past-is-bounded"))
            _problems.Add("sim.always", "past-is-bounded needs sim.keep: without it, nodes keep all history");
        foreach (var (name, _) in scenario.Eventually)
        {
            if (_catalog.WorkloadOf(name) is { } kind && scenario.Workload.All(workload => workload.Kind != kind))
                _problems.Add("sim.eventually", $"{name} checks the results of a workload: add "
                    + $"workload = [ {{ kind = {kind}, rate = \"1/s\" }} ]");
        }
        var (wiped, most) = (WipeBudget.Spent(scenario.InTime, nodes), WipeBudget.Of(nodes));
        if (wiped > most)
            _problems.Add("sim.faults.at", $"destroys the data of {wiped} of {nodes} nodes: at most {most} may "
                + "lose it (wipe-disk, remove-node), since a quorum must keep what was stored");
        return scenario;
    }

    (FaultRates Rates, IReadOnlyList<FaultAction> At, double Points) Faults(HoconReader? c)
    {
        if (c is null)
            return (new FaultRates(), [], 0);
        var rates = new FaultRates();
        if (c.ChildOrNull("random") is { } random)
        {
            rates = new FaultRates
            {
                Crash = Rate(random, "crash"),
                Partition = Rate(random, "partition"),
                Pause = Rate(random, "pause"),
                Disk = Rate(random, "disk"),
                ClockJump = Rate(random, "clock-jump"),
                DownMax = random.IntOrNull("max-down", 0),
            };
            random.Done();
        }
        IReadOnlyList<FaultAction> at = c.Has("at")
            ? [.. c.List("at").Select(_actions.Read).OfType<FaultAction>()]
            : [];
        var points = c.NumberOrNull("points", 0, 1) ?? 0.25;
        c.Done();
        return (rates, at, points);
    }

    Scenario Levels(HoconReader c, Scenario scenario)
    {
        scenario = scenario with
        {
            Level = c.TextOrNull("level") switch
            {
                null or "highest" => ChainLevel.Highest,
                var text when int.TryParse(text, CultureInfo.InvariantCulture, out var level)
                    && level is >= ChainLevel.Initial and <= ChainLevel.Highest => level,
                _ => Wrong(c, "level", $"must be 1..{ChainLevel.Highest} or highest", ChainLevel.Highest),
            },
            Upgrades = c.BoolOrNull("upgrade") ?? false,
            UpgradeShare = c.NumberOrNull("upgrade-share", 0, 1) ?? 0,
            UpgradeFrom = c.IntOrNull("upgrade-from", ChainLevel.Initial, ChainLevel.Highest) ?? ChainLevel.Initial,
        };
        return scenario.UpgradeShare > 0 && scenario.Level <= scenario.UpgradeFrom
            ? Wrong(c, "upgrade-share", $"needs a level above {scenario.UpgradeFrom}: set level = highest", scenario)
            : scenario;
    }

    Scenario Holders(HoconReader c, Scenario scenario)
    {
        var (holders, text) = (c.IntOrNull("holders", 0, ErasureCode.PiecesMax) ?? 0, c.TextOrNull("code"));
        var code = scenario.Code;
        if (text is not null && !ErasureCode.TryParse(text, out code))
            return Wrong(c, "code", $"'{text}' is not an erasure code such as 2/4", scenario);
        var kinds = scenario.Workload.Select(one => one.Kind).ToList();
        if (holders == 0
            && kinds.Find(kind => kind is "recent-backups" or "second-copies" or "empty-escrows") is { } needy)
            return Wrong(c, "holders", $"must be at least {code.N} for {needy}", scenario);
        var needsSpare = scenario.Workload.Any(one => one.Kind.StartsWith("holder-", StringComparison.Ordinal));
        if (needsSpare && holders <= code.N)
            return Wrong(c, "holders", $"must be above {code.N}: faults of holders need a spare one", scenario);
        return holders < code.N && (holders > 0 || text is not null)
            ? Wrong(c, "holders", $"must be at least {code.N} for the code {code}", scenario)
            : scenario with { Holders = holders, Code = code };
    }

    Scenario Links(HoconReader c, Scenario scenario)
    {
        if (c.Raw("link") is not HoconObject section)
            return scenario;
        // Read the default first, wherever it is written, because the other links inherit from it.
        var link = section.Keys.Contains("default")
            ? Preset(new HoconReader(_tree, "sim.link", _problems), "default")
            : scenario.Link;
        var links = new List<(int, int, Link)>();
        foreach (var key in section.Keys.Where(key => key != "default"))
        {
            if (LinkName.Match(key) is { Success: true } match)
                links.Add((Number(match, 1), Number(match, 2), Own(
                    new HoconReader(_tree, $"sim.link.\"{key}\"", _problems), link)));
            else
                _problems.Add("sim.link", $"'{key}' is neither default nor a link such as \"n1>n2\"");
        }
        foreach (var (from, to, _) in links.Where(l => Math.Max(l.Item1, l.Item2) >= scenario.Nodes))
            _problems.Add("sim.link", $"n{Math.Max(from, to) + 1} does not exist: there are {scenario.Nodes} nodes");
        return scenario with { Link = link, Links = links };
    }

    Link Preset(HoconReader c, string key) => c.Text(key) switch
    {
        "lan" => Link.Lan,
        "wan" => Link.Wan,
        "world" => Link.World,
        "hostile" => Link.Hostile,
        var other => Wrong(c, key, $"'{other}' is not one of lan, wan, world, hostile", Link.Wan),
    };

    Link Own(HoconReader c, Link basis)
    {
        var own = c.TextOrNull("latency");
        var link = basis with
        {
            Latency = own is null ? basis.Latency : LatencyOf(c, own),
            Regions = own is null ? basis.Regions : null,
            Loss = c.NumberOrNull("loss", 0, 1) ?? basis.Loss,
            Duplicate = c.NumberOrNull("duplicate", 0, 1) ?? basis.Duplicate,
            Reorder = c.NumberOrNull("reorder", 0, 1) ?? basis.Reorder,
            Replay = c.NumberOrNull("replay", 0, 1) ?? basis.Replay,
            BytesPerSecond = c.BytesOrNull("bandwidth") ?? basis.BytesPerSecond,
            Capacity = c.IntOrNull("capacity", 1) ?? basis.Capacity,
        };
        c.Done();
        return link;
    }

    Latency LatencyOf(HoconReader c, string text)
    {
        var match = LatencyText.Match(text);
        if (!match.Success || !Units.TryDuration(match.Groups[2].Value.Trim(), out var first, out _)
            || !Units.TryDuration(
                (match.Groups[3].Success ? match.Groups[3] : match.Groups[2]).Value.Trim(), out var second, out _))
            return Wrong(c, "latency", $"'{text}' is not one of fixed(a), uniform(a, b), exp(min, mean)",
                Latency.Fixed(default));
        var (a, b) = (new TimeSpan(first / 100), new TimeSpan(second / 100));
        return match.Groups[1].Value switch
        {
            "fixed" => Latency.Fixed(a),
            "uniform" => Latency.Uniform(a, b),
            _ => Latency.Exp(a, b),
        };
    }

    WorkloadSettings Workload(HoconReader c)
    {
        var workload = new WorkloadSettings(
            Name(c, "kind", c.Text("kind"), _catalog.Workloads.Keys), Rate(c, "rate"),
            (int)(c.BytesOrNull("size", 1, 16 << 20) ?? 512), c.IntOrNull("count", 1));
        if (c.Text("rate").Length > 0 && workload.PerSecond <= 0)
            _problems.Add($"{c.FullPath}.rate", "must be more than 0, such as 2/m or 0.5/s");
        c.Done();
        return workload;
    }

    (string Name, TimeSpan Within) Eventually(HoconReader c)
    {
        var condition = (Name(c, "name", c.Text("name"), _catalog.Eventually.Keys),
            c.DurationOrNull("within", TimeSpan.Zero) ?? TimeSpan.FromSeconds(60));
        c.Done();
        return condition;
    }

    /// <summary>Parses <c>2/m</c> or <c>0.5/s</c> to a rate per second; 0 if absent. An invalid rate is reported and
    /// yields a non-zero placeholder.</summary>
    double Rate(HoconReader c, string key)
    {
        if (c.TextOrNull(key) is not { } text)
            return 0;
        var match = RateText.Match(text);
        if (!match.Success)
            return Wrong(c, key, $"'{text}' is not a valid rate: write it like 2/m or 0.5/s", RateMax);
        var number = double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
        var rate = match.Groups[2].Value == "m" ? number / 60 : number;
        return rate is 0 or (>= RateMin and <= RateMax)
            ? rate
            : Wrong(c, key, $"must be 0 or from {RateMin:0.#######}/s to {RateMax}/s", RateMax);
    }

    Chaos? ChaosOf(HoconReader c) => c.TextOrNull("chaos") switch
    {
        null or "mixed" => null,
        "fifo" => Chaos.Fifo,
        "random" => Chaos.Random,
        "pct" => Chaos.Pct(),
        var other => Wrong<Chaos?>(c, "chaos", $"'{other}' is not one of fifo, random, pct, mixed", null),
    };

    string[]? Names(HoconReader c, string key, IEnumerable<string> known)
        => c.TextListOrNull(key)?.Select(name => Name(c, key, name, known)).ToArray();

    string Name(HoconReader c, string key, string name, IEnumerable<string> known)
    {
        if (known.Contains(name))
            return name;
        var near = Spelling.Nearest(name, known);
        return Wrong(c, key, $"'{name}' is not known{(near is null ? "" : $"; did you mean {near}?")}", name);
    }

    T Wrong<T>(HoconReader c, string key, string what, T instead)
    {
        _problems.Add($"{c.FullPath}.{key}", what);
        return instead;
    }

    static int Number(Match match, int group)
        => int.Parse(match.Groups[group].Value, CultureInfo.InvariantCulture) - 1;

    static string ReadDefault()
    {
        using var stream = typeof(ScenarioReader).Assembly.GetManifestResourceStream("sim-default.conf")!;
        using var reader = new StreamReader(stream);
        return reader.ReadToEnd();
    }

    [GeneratedRegex(@"^n([1-9]\d{0,5})>n([1-9]\d{0,5})$")]
    static partial Regex LinkName { get; }

    [GeneratedRegex(@"^(fixed|uniform|exp)\(([^,]+)(?:,([^,]+))?\)$")]
    static partial Regex LatencyText { get; }

    [GeneratedRegex(@"^(\d+(?:\.\d+)?)/([sm])$")]
    static partial Regex RateText { get; }
}

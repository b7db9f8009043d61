using System.Globalization;
using System.Text;

namespace QuilActors.TestKit.Sim.Scenarios;

/// <summary>Writes a scenario in the language that <see cref="ScenarioReader"/> reads.</summary>
static class ScenarioWriter
{
    /// <summary>The text of a scenario.</summary>
    public static string Write(Scenario scenario)
    {
        var text = new StringBuilder("sim {\n");
        Line(text, "seed", scenario.Seed.ToString(CultureInfo.InvariantCulture));
        Line(text, "nodes", scenario.Nodes.ToString(CultureInfo.InvariantCulture));
        if (scenario.Core is { } core)
            Line(text, "core", core.ToString(CultureInfo.InvariantCulture));
        Line(text, "horizon", FaultAction.Span(scenario.Horizon));
        Line(text, "system", scenario.System);
        Line(text, "crypto", FaultAction.Word(scenario.Crypto));
        Line(text, "pace", FaultAction.Word(scenario.Pace));
        if (scenario.Squaring is { } squaring)
            Line(text, "squaring", FaultAction.Span(squaring));
        if (scenario.Keep is { } keep)
            Line(text, "keep", keep.ToString(CultureInfo.InvariantCulture));
        Line(text, "level", scenario.Level.ToString(CultureInfo.InvariantCulture));
        if (scenario.Upgrades)
            Line(text, "upgrade", "true");
        if (scenario.UpgradeShare > 0)
        {
            Line(text, "upgrade-share", scenario.UpgradeShare.ToString(CultureInfo.InvariantCulture));
            Line(text, "upgrade-from", scenario.UpgradeFrom.ToString(CultureInfo.InvariantCulture));
        }
        if (scenario.Holders > 0)
        {
            Line(text, "holders", scenario.Holders.ToString(CultureInfo.InvariantCulture));
            Line(text, "code", $"\"{scenario.Code}\"");
        }
        if (scenario.DishonestSeats > 0)
            Line(text, "dishonest-seats", scenario.DishonestSeats.ToString(CultureInfo.InvariantCulture));
        Line(text, "chaos", scenario.Chaos?.ToString() ?? "mixed");
        Line(text, "link.default",
            scenario.Link == Link.Lan ? "lan" : scenario.Link == Link.Hostile ? "hostile"
                : scenario.Link == Link.World ? "world" : "wan");
        foreach (var (from, to, link) in scenario.Links)
            text.Append(CultureInfo.InvariantCulture, $"  link.\"n{from + 1}>n{to + 1}\" {{ {Of(link)} }}\n");
        List(text, "workload", scenario.Workload.Select(Of));
        text.Append("  faults {\n");
        if (scenario.Random != new FaultRates())
            text.Append(CultureInfo.InvariantCulture, $"    random {{ {Of(scenario.Random)} }}\n");
        Line(text, "  points", scenario.FaultPoints.ToString(CultureInfo.InvariantCulture));
        List(text, "  at", scenario.At.Select(action => action.ToString()));
        text.Append("  }\n");
        Line(text, "always", $"[{string.Join(", ", scenario.Always)}]");
        List(text, "eventually", scenario.Eventually.Select(
            e => $"{{ name = {e.Name}, within = {FaultAction.Span(e.Within)} }}"));
        Line(text, "sometimes", $"[{string.Join(", ", scenario.Sometimes)}]");
        return text.Append("}\n").ToString();
    }

    static void Line(StringBuilder text, string key, string value) => text.Append($"  {key} = {value}\n");

    static void List(StringBuilder text, string key, IEnumerable<string> items)
    {
        text.Append($"  {key} = [\n");
        foreach (var item in items)
            text.Append($"    {item}\n");
        text.Append("  ]\n");
    }

    static string Of(WorkloadSettings workload) => string.Create(CultureInfo.InvariantCulture,
        $"{{ kind = {workload.Kind}, rate = \"{workload.PerSecond:0.############}/s\", size = {workload.Bytes} B")
        + (workload.Count is { } count ? string.Create(CultureInfo.InvariantCulture, $", count = {count} }}") : " }");

    static string Of(Link link)
    {
        var numbers = string.Create(CultureInfo.InvariantCulture,
            $"loss = {link.Loss}, duplicate = {link.Duplicate}, reorder = {link.Reorder}, replay = {link.Replay}, "
            + $"bandwidth = {link.BytesPerSecond} B, capacity = {link.Capacity}");
        // Regional latency is inherited from the default link.
        if (link.Regions is not null)
            return numbers;
        var latency = link.Latency;
        var kind = latency.Min == latency.Mean ? "fixed" : latency.IsUniform ? "uniform" : "exp";
        var spans = latency.Min == latency.Mean
            ? FaultAction.Span(latency.Min)
            : $"{FaultAction.Span(latency.Min)}, {FaultAction.Span(latency.Mean)}";
        return $"latency = \"{kind}({spans})\", {numbers}";
    }

    static string Of(FaultRates rates)
    {
        var parts = new List<string>();
        foreach (var (name, rate) in (ReadOnlySpan<(string, double)>)[
            ("crash", rates.Crash), ("partition", rates.Partition), ("pause", rates.Pause), ("disk", rates.Disk),
            ("clock-jump", rates.ClockJump)])
        {
            if (rate > 0)
                parts.Add(string.Create(CultureInfo.InvariantCulture, $"{name} = \"{rate:0.############}/s\""));
        }
        if (rates.DownMax is { } most)
            parts.Add($"max-down = {most}");
        return string.Join(", ", parts);
    }
}

namespace QuilActors.Cli.Up;

/// <summary>Formats the status line and the summary of <c>quil up</c>.</summary>
static class UpText
{
    public const string AllUp = "all up";

    const string Gap = "  ";

    /// <summary>The status line. The least important parts are dropped if it is too long.</summary>
    /// <param name="samples">What is known of each node.</param>
    /// <param name="width">The available columns.</param>
    /// <param name="down">The holders and accounts that have no process.</param>
    public static string Line(IReadOnlyList<NodeSample> samples, int width = int.MaxValue, string[]? down = null)
    {
        var known = samples.Select(s => s.Status).OfType<NodeStatus>().ToArray();
        var heads = known.Select(s => s.Head?.Number).OfType<ulong>().ToArray();
        var vdf = known.Select(s => s.Vdf).FirstOrDefault(v => v is { PerSecond: > 0 });
        var frame = heads.Length == 0 ? "waiting for the first frame" : $"frame {heads.Min()}";
        var shards = $"shards {(known.Length == 0 ? 0 : known.Max(s => s.Shards))}";
        var delay = vdf is null ? "vdf -" : string.Create(CultureInfo.InvariantCulture,
            $"vdf {vdf.Difficulty / vdf.PerSecond * 1000:0} ms");
        var peers = "peers " + string.Join(' ', samples.Select(s => s.Status is { } status
            ? $"{status.Peers - status.SilentPeers}/{samples.Count - 1}" : "-"));
        List<string> parts = [frame, delay, peers, shards, $"earned {Earned(samples)}", States(samples, down)];
        foreach (var least in (string[])[shards, delay, peers])
        {
            if (parts.Sum(part => part.Length + Gap.Length) - Gap.Length <= width)
                break;
            parts.Remove(least);
        }
        return string.Join(Gap, parts);
    }

    public static IEnumerable<string> Summary(UpSummary s)
    {
        var chain = s.Down.Count > 0 ? $"{string.Join(", ", s.Down)} down"
            : s.Slow.Count > 0 ? $"at least {s.Frames} frames each, {string.Join(", ", s.Slow)} slow to answer"
            : $"at least {s.Frames} frames each, heads {(s.HeadsEqual ? "equal" : "differ")}";
        yield return $"{Units.Count(s.Nodes, "node")}, {chain}, {Units.Count((long)s.Objects, "object")}";
        yield return $"{s.ProofsAccepted} proofs accepted, {s.ProofsMissed} missed, "
            + (s.FinalLag is { } lag ? $"final up to {lag} frames behind the head" : "nothing known to be final");
        yield return $"{Quil(s.Minted)} minted in final frames, {Quil(s.Reverted)} reverted";
        foreach (var (name, units) in s.EarnedUnits)
            yield return $"  {name} earned {Quil(units)}";

        static string Quil(string units) => Units.Quil(UInt128.Parse(units, CultureInfo.InvariantCulture));
    }

    /// <summary>The total earnings of all nodes, including those that are down.</summary>
    static string Earned(IReadOnlyList<NodeSample> samples)
    {
        var known = samples.Where(s => s.Earned is not null).ToArray();
        if (known.Length == 0)
            return "-";
        var sum = Units.Quil(known.Aggregate(UInt128.Zero, (sum, s) => sum + s.Earned!.Value));
        return known.Length == samples.Count ? sum : $"{sum} and more";
    }

    public static string States(IReadOnlyList<NodeSample> samples, string[]? down = null)
    {
        var words = samples.Select(s => (s.Name, Word: WordOf(s))).Where(s => s.Word.Length > 0)
            .Concat((down ?? []).Select(static name => (Name: name, Word: "down")))
            .GroupBy(s => s.Word, s => s.Name).Select(group => $"{string.Join(' ', group)} {group.Key}").ToArray();
        return words.Length == 0 ? AllUp : string.Join(", ", words);
    }

    /// <summary>Empty for a healthy node.</summary>
    static string WordOf(NodeSample sample) => sample switch
    {
        { State: NodeState.Up, Status: { Phase: NodePhase.Following or NodePhase.Leading } status }
            => status.Health?.Issues.Any(static issue => issue.Check == HealthModel.Startup) == true ? "starting" : "",
        { State: NodeState.Up, Status: { } status } => PhaseOf(status).ToLowerInvariant(),
        _ => sample.State.ToString().ToLowerInvariant(),
    };

    /// <summary>Some reasons begin with a name, which says more than the phase: <c>Alone: ...</c></summary>
    static string PhaseOf(NodeStatus status)
    {
        var name = status.PhaseReason.Split(": ", 2) is [var first, _] ? first : "";
        return status.Phase == NodePhase.Degraded && name.Length > 0 && name.All(char.IsAsciiLetter)
            ? name
            : status.Phase.ToString();
    }
}

namespace QuilActors.Cli.Up;

/// <summary>Waits for the first status of each node. There is no deadline while a node makes progress, because the
/// machine may be busy or the journal long.</summary>
/// <param name="answersOf">Counts a node's responses so far, including errors.</param>
sealed class StartWait(IReadOnlyList<ChildNode> nodes, Func<ChildNode, long> answersOf, TimeSpan now)
{
    static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(60);

    readonly (ChildNode Node, StallDetector Silence)[] _nodes
        = [.. nodes.Select(n => (n, new StallDetector(SilenceMax, now)))];
    readonly HashSet<ChildNode> _silent = [];
    IReadOnlyList<ChildNode> _awaited = nodes;

    /// <summary>Every node answered, has ended, or is silent.</summary>
    public bool IsOver => _awaited.Count == 0;

    public TimeSpan Elapsed { get; private set; }

    /// <summary>Lists the nodes that are still starting, each with its last log message.</summary>
    public string Text => "waiting for " + string.Join(", ", _awaited.Select(
        node => Said(node.LastLogMessage) is { Length: > 0 } words ? $"{node.Layout.Name} ({words})"
            : node.Layout.Name));

    /// <returns>The nodes that were silent for too long and are no longer waited for, each once.</returns>
    /// <exception cref="CliException">No other node is running.</exception>
    public List<CliException> Poll(IReadOnlyList<NodeSample> samples, TimeSpan now)
    {
        Elapsed = now;
        var timeouts = new List<CliException>();
        var starting = _nodes.Where((_, i) => samples[i].State == NodeState.Starting).Select(one => one.Node).ToList();
        foreach (var (node, silence) in _nodes)
        {
            if (silence.IsStalled(new ProgressCounters(node.Lines, answersOf(node), node.ProcessorTime), now)
                && starting.Contains(node)
                && _silent.Add(node))
            {
                var words = Said(node.LastLogMessage);
                timeouts.Add(new CliException(ExitCode.Timeout, "StartTimeout",
                    $"{node.Layout.Name} made no progress for {SilenceMax.TotalSeconds:0} s; "
                    + (words.Length > 0 ? $"its last log message: {words}" : "it has logged nothing"),
                    $"see {node.Layout.LogFile}"));
            }
        }
        _awaited = [.. starting.Except(_silent)];
        return timeouts.Count > 0 && IsOver && !samples.Any(static one => one.State is NodeState.Up or NodeState.Slow)
            ? throw timeouts[0]
            : timeouts;
    }

    /// <summary>Truncates a log message and blanks its control characters.</summary>
    static string Said(string words)
    {
        const int CharsMax = 160;
        words = string.Concat(words.Take(CharsMax).Select(c => char.IsControl(c) ? ' ' : c));
        return words.Trim();
    }
}

using System.Diagnostics;
using QuilActors.Protocols.Vdf;

namespace QuilActors.Cli.Vdf;

/// <summary>A progress bar for a proof.</summary>
sealed class ProofProgressBar(CliContext context, ParseResult parsed, uint difficulty)
{
    readonly ProgressLine _line = new(context, parsed);
    readonly Stopwatch _watch = Stopwatch.StartNew();
    TimeSpan? _squaringSince;

    /// <summary>Called after each slice.</summary>
    public void Show(uint position)
    {
        _squaringSince ??= position > 0 ? _watch.Elapsed : null;
        _line.Show(() => Line(position));
    }

    public void End() => _line.Clear();

    string Line(uint position)
    {
        if (position == 0)
            return "deriving the discriminant";
        var bar = ProgressLine.Bar(position, difficulty);
        if (position == difficulty)
            return $"{bar} {position} squarings done; computing the proof";
        var progress = VdfProgress.Of(position, difficulty, _watch.Elapsed - _squaringSince!.Value);
        return string.Create(CultureInfo.InvariantCulture,
            $"{bar} {100.0 * position / difficulty:0} %, {position} of {difficulty} squarings, "
            + $"{progress.PerSecond:0}/s, {progress.EtaSeconds:0} s left");
    }
}

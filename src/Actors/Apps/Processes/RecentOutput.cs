using System.Collections.Concurrent;

namespace QuilActors.Actors.Apps;

/// <summary>The last lines of a process, for the report of its failure. Thread-safe.</summary>
sealed class RecentOutput
{
    const int LinesMax = 50, LineCharsMax = 1_000;

    readonly ConcurrentQueue<string> _lines = [];

    public IReadOnlyList<string> Lines => [.. _lines];

    public void Add(string line)
    {
        _lines.Enqueue(line.Length > LineCharsMax ? line[..LineCharsMax] + "..." : line);
        if (_lines.Count > LinesMax)
            _lines.TryDequeue(out _);
    }
}

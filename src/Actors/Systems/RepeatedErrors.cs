using Akka.Event;

namespace QuilActors.Actors.Systems;

/// <summary>Deduplicates warnings and errors: passes the first, and counts repeats for a minute.</summary>
sealed class RepeatedErrors
{
    /// <summary>How long repeats are counted.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    /// <summary>The maximum number of distinct messages tracked; further ones pass uncounted.</summary>
    public const int KindsMax = 1000;

    readonly Dictionary<(string Source, string Text, Type? Cause), Kind> _kinds = [];

    public bool IsEmpty => _kinds.Count == 0;

    /// <summary>False if an identical one was let through less than a minute ago.</summary>
    public bool LetsThrough(LogEvent line)
    {
        if (line.LogLevel() < LogLevel.WarningLevel)
            return true;
        var key = (line.LogSource, line.Message.ToString() ?? "", line.Cause?.GetType());
        if (_kinds.TryGetValue(key, out var kind) && line.Timestamp - kind.First.Timestamp < Window)
        {
            kind.Repeats++;
            return false;
        }
        if (kind is null && _kinds.Count < KindsMax)
            _kinds.Add(key, new Kind(line));
        return true;
    }

    /// <summary>Expires entries up to a time, and returns a summary of each that was repeated, oldest first.</summary>
    public IReadOnlyList<LogEvent> EndBefore(DateTime time)
    {
        var ended = _kinds.Where(pair => pair.Value.First.Timestamp <= time)
            .OrderBy(static pair => pair.Value.First.Timestamp).ToList();
        foreach (var (key, _) in ended)
            _kinds.Remove(key);
        return [.. ended.Where(static pair => pair.Value.Repeats > 0).Select(static pair => pair.Value.Summary())];
    }

    sealed class Kind(LogEvent first)
    {
        public LogEvent First => first;

        public int Repeats { get; set; }

        public LogEvent Summary()
        {
            var text = $"{first.Message} ({Repeats} more times within a minute)";
            return first.LogLevel() == LogLevel.ErrorLevel
                ? new Error(null, first.LogSource, first.LogClass, text)
                : new Warning(first.LogSource, first.LogClass, text);
        }
    }
}

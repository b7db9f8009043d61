namespace QuilActors.Protocols.Services.Apps;

/// <summary>Counts requests by the pattern of their path. When it is full, a pattern takes the place of the one whose
/// slowest request was fastest, so no number of other paths hides a slow one. Not thread-safe.</summary>
sealed class PathTally
{
    public const int PatternCharsMax = 160;

    const int PathsMax = 128, MethodCharsMax = 16, IdCharsMin = 16;

    readonly Dictionary<string, Counts> _paths = new(StringComparer.Ordinal);

    /// <summary>While it is full, no faster request can take a place.</summary>
    long _floor;

    /// <summary>The method and the path, with <c>:id</c> for each number, and each long segment that has a digit.
    /// </summary>
    /// <param name="buffer">Of <see cref="PatternCharsMax"/> characters.</param>
    public static ReadOnlySpan<char> PatternOf(in EndedRequest request, Span<char> buffer)
    {
        var path = request.Path;
        var length = Append(buffer[..MethodCharsMax], 0, request.Method);
        buffer[length++] = ' ';
        foreach (var range in path.Split('/'))
        {
            length = Append(buffer, length, range.Start.Value == 0 ? "" : "/");
            length = Append(buffer, length, IsId(path[range]) ? ":id" : path[range]);
        }
        return buffer[..length];
    }

    public void Add(ReadOnlySpan<char> pattern, bool isFailed, long latency)
    {
        if (!_paths.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(pattern, out var counts))
        {
            if (_paths.Count == PathsMax && !TryEvictFor(latency))
                return;
            _paths[new(pattern)] = counts = new();
        }
        counts.Requests++;
        counts.Failed += isFailed ? 1 : 0;
        counts.Latency += latency;
        counts.LatencyMax = Math.Max(counts.LatencyMax, latency);
    }

    public PathSummary[] Slowest() => RequestSummary.Slowest(_paths.Select(static one => new PathSummary(
        string.Join(' ', one.Key.Split(' ', 2).Select(static word => RequestLine.Encode(word))),
        one.Value.Requests, one.Value.Failed, one.Value.Latency, one.Value.LatencyMax)));

    static bool IsId(ReadOnlySpan<char> segment)
    {
        var digits = 0;
        foreach (var character in segment)
            digits += char.IsAsciiDigit(character) ? 1 : 0;
        return digits > 0 && (digits == segment.Length || segment.Length >= IdCharsMin);
    }

    static int Append(Span<char> buffer, int length, ReadOnlySpan<char> text)
    {
        text = text[..Math.Min(text.Length, buffer.Length - length)];
        text.CopyTo(buffer[length..]);
        return length + text.Length;
    }

    bool TryEvictFor(long latency)
    {
        if (latency <= _floor)
            return false;
        var (pattern, fastest) = _paths.MinBy(static one => one.Value.LatencyMax);
        _floor = fastest.LatencyMax;
        return latency > _floor && _paths.Remove(pattern);
    }

    sealed class Counts
    {
        public long Requests { get; set; }

        public long Failed { get; set; }

        public long Latency { get; set; }

        public long LatencyMax { get; set; }
    }
}

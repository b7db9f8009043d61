using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Splits a process's output into lines, and limits their rate with a token bucket.</summary>
sealed class OutputLines(Action<string> deliver)
{
    /// <summary>A longer line is split.</summary>
    public const int LineBytesMax = 16 << 10;

    /// <summary>Each line counts as at least <see cref="LineCostMin"/> bytes.</summary>
    public const int BytesPerSecond = 256 << 10, BurstBytes = 10 * BytesPerSecond, LineCostMin = 256;

    /// <summary>The last dropped lines are delivered at the end, since they may tell why the process failed.</summary>
    public const int TailLines = 50;

    readonly byte[] _line = new byte[LineBytesMax];
    readonly Queue<string> _tail = [];
    int _length;
    long _dropped;
    double _allowance = BurstBytes;
    TimeSpan _refilled;

    public bool IsDropping => _dropped > 0;

    /// <param name="now">The time since the process started.</param>
    public void Add(ReadOnlySpan<byte> output, TimeSpan now)
    {
        if (IsDropping)
            output = SkipToTail(output, now);
        foreach (var next in output)
        {
            // A line is split between characters, unless the output is not UTF-8.
            if (next == '\n' || _length == LineBytesMax || (_length > LineBytesMax - 4 && next >= 0xC0))
                EndLine(now);
            if (next != '\n')
                _line[_length++] = next;
        }
    }

    public void AddLine(string line, TimeSpan now)
    {
        Refill(now);
        var cost = Math.Max(line.Length, LineCostMin);
        if (!IsDropping && _allowance >= cost)
        {
            _allowance -= cost;
            deliver(line);
            return;
        }
        _dropped++;
        _tail.Enqueue(line);
        if (_tail.Count > TailLines)
            _tail.Dequeue();
    }

    /// <summary>Dropping ends once a second's allowance has accrued, so it is reported at most that often.</summary>
    public void Refill(TimeSpan now)
    {
        _allowance = Math.Min(BurstBytes, _allowance + (now - _refilled).TotalSeconds * BytesPerSecond);
        _refilled = now;
        if (_allowance >= BytesPerSecond)
            EndDropping();
    }

    public void End(TimeSpan now)
    {
        if (_length > 0)
            EndLine(now);
        EndDropping();
    }

    /// <summary>Counts the lines that will be dropped without decoding them.</summary>
    ReadOnlySpan<byte> SkipToTail(ReadOnlySpan<byte> output, TimeSpan now)
    {
        Refill(now);
        var end = IsDropping ? output.Length : -1;
        for (var kept = 0; kept <= TailLines && end >= 0; kept++)
            end = output[..end].LastIndexOf((byte)'\n');
        if (end >= 0)
            (_dropped, _length) = (_dropped + output[..end].Count((byte)'\n') + 1, 0);
        return output[(end + 1)..];
    }

    void EndLine(TimeSpan now)
    {
        AddLine(Encoding.UTF8.GetString(_line.AsSpan(0, _length).TrimEnd((byte)'\r')), now);
        _length = 0;
    }

    void EndDropping()
    {
        if (_dropped > _tail.Count)
        {
            deliver($"LogLimit: dropped {_dropped - _tail.Count} lines, because the log takes at most "
                + $"{BytesPerSecond / LineCostMin} lines or {BytesPerSecond >> 10} KiB per second");
        }
        for (_dropped = 0; _tail.TryDequeue(out var line); _allowance -= Math.Max(line.Length, LineCostMin))
            deliver(line);
    }
}

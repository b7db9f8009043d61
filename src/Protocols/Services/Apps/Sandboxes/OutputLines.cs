using System.Text;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Splits a process's output into lines, and limits their rate with a token bucket.</summary>
/// <param name="lineBytesMax">A longer line is split, and each part but the last ends with <see cref="Mark"/>.</param>
sealed class OutputLines(Action<string> deliver, int lineBytesMax = OutputLines.LineBytesMax)
{
    /// <summary>The default, and the limit for an app's log.</summary>
    public const int LineBytesMax = 16 << 10, LogLineBytesMax = 256 << 10;

    public const string Mark = " [continued on the next line]";

    /// <summary>Each line counts as at least <see cref="LineCostMin"/> bytes.</summary>
    public const int BytesPerSecond = 256 << 10, BurstBytes = 10 * BytesPerSecond, LineCostMin = 256;

    /// <summary>The last dropped lines are delivered at the end, since they may tell why the process failed.</summary>
    public const int TailLines = 50;

    const int TailCharsMax = 1 << 20, WordBytesMax = 256;

    readonly Queue<string> _tail = [];
    readonly TokenBucket _allowance = new(BytesPerSecond, BurstBytes);
    byte[] _line = new byte[Math.Min(LineBytesMax, lineBytesMax)];
    int _length, _tailChars;
    long _dropped;

    public bool IsDropping => _dropped > 0;

    /// <param name="now">The time since the process started.</param>
    public void Add(ReadOnlySpan<byte> output, TimeSpan now)
    {
        if (IsDropping)
            output = SkipToTail(output, now);
        foreach (var next in output)
        {
            if (next == '\n')
            {
                EndLine(now);
                continue;
            }
            if (_length == lineBytesMax)
                Split(now);
            else if (_length == _line.Length)
                Array.Resize(ref _line, Math.Min(2 * _length, lineBytesMax));
            _line[_length++] = next;
        }
    }

    public void AddLine(string line, TimeSpan now)
    {
        Refill(now);
        if (!IsDropping && _allowance.TryTake(CostOf(line), now))
        {
            deliver(line);
            return;
        }
        _dropped++;
        _tail.Enqueue(line);
        _tailChars += line.Length;
        while (_tail.Count > TailLines || _tailChars > TailCharsMax)
            _tailChars -= _tail.Dequeue().Length;
    }

    /// <summary>Dropping ends once a second's allowance has accrued, so it is reported at most that often.</summary>
    public void Refill(TimeSpan now)
    {
        if (_allowance.Refill(now) >= BytesPerSecond)
            EndDropping();
    }

    public void End(TimeSpan now)
    {
        if (_length > 0)
            EndLine(now);
        EndDropping();
    }

    static int CostOf(string line) => Math.Max(line.Length, LineCostMin);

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

    /// <summary>It cuts between words, so that a search finds them, or else between characters.</summary>
    void Split(TimeSpan now)
    {
        var end = _line.AsSpan(_length - WordBytesMax, WordBytesMax);
        var cut = _length - WordBytesMax + (end.LastIndexOfAny(" \t,\""u8) is >= 0 and var gap ? gap + 1
            : Math.Max(0, end.LastIndexOfAnyExceptInRange((byte)0x80, (byte)0xBF)));
        AddLine(Encoding.UTF8.GetString(_line, 0, cut) + Mark, now);
        _line.AsSpan(cut.._length).CopyTo(_line);
        _length -= cut;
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
        _tailChars = 0;
        for (_dropped = 0; _tail.TryDequeue(out var line); _allowance.Spend(CostOf(line)))
            deliver(line);
    }
}

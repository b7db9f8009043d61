using System.Text;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The output of one attempt: its beginning, and its last lines if it is too long. Thread-safe.</summary>
sealed class BuildLog
{
    const int TailChars = 32 << 10, HeadChars = BuildRows.LogCharsMax - (2 * TailChars), PartChars = 64 << 10;

    readonly StringBuilder _text = new();
    readonly Queue<string> _tail = [];
    int _tailLength;
    bool _isFull;

    public void Add(string line)
    {
        line = GitNames.Printable(ColorCodes.Remove(line)) + '\n';
        lock (_text)
        {
            if (!_isFull && _text.Length + line.Length > HeadChars)
            {
                _isFull = true;
                _text.Append("the log is full, so only its last lines follow, when the build has ended\n");
            }
            if (!_isFull)
            {
                _text.Append(line);
                return;
            }
            _tail.Enqueue(line);
            for (_tailLength += line.Length; _tailLength > TailChars;)
                _tailLength -= _tail.Dequeue().Length;
        }
    }

    /// <summary>As much as one call can carry.</summary>
    public string PartAt(int offset)
    {
        lock (_text)
        {
            var part = _text.ToString(offset, Math.Min(PartChars, _text.Length - offset));
            return part is [.. var whole, var last] && char.IsHighSurrogate(last) ? whole : part;
        }
    }

    /// <returns>The whole log.</returns>
    public string End()
    {
        lock (_text)
            return _text.AppendJoin("", _tail).ToString();
    }
}

using System.Text;

namespace QuilActors.Cli.Apps;

/// <summary>Splits text at line feeds only. <see cref="TextReader.ReadLine"/> would drop the carriage returns in string
/// literals.</summary>
sealed class VerbatimLines(TextReader input)
{
    /// <summary>Not larger than the reader's own buffer, or a read would wait for further input.</summary>
    readonly char[] _buffer = new char[1_024];
    Memory<char> _unread;

    /// <returns>Null at the end of the input.</returns>
    public async Task<string?> ReadAsync(CancellationToken cancel)
    {
        var line = new StringBuilder();
        int end;
        while ((end = _unread.Span.IndexOf('\n')) < 0)
        {
            if (line.Append(_unread.Span).Length > SqlRequest.BytesMax)
                throw SqlClient.TooLarge();
            // A read of the console ignores cancellation.
            _unread = _buffer.AsMemory(0, await input.ReadAsync(_buffer, cancel).AsTask().WaitAsync(cancel));
            if (_unread.IsEmpty)
                return line.Length > 0 ? line.ToString() : null;
        }
        line.Append(_unread.Span[..end]);
        _unread = _unread[(end + 1)..];
        return line.ToString();
    }
}

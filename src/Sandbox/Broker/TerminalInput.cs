namespace QuilActors.Sandbox;

/// <summary>The input of a command with a terminal, which also carries the window's size, as in Telnet. The byte 255,
/// which UTF-8 lacks, is followed by itself, or by 0 and then the columns and rows in two bytes each.</summary>
sealed class TerminalInput(Action<TerminalSize> resize)
{
    const byte Escape = 255, Size = 0;

    readonly List<byte> _pending = [];

    public static byte[] Encode(IEnumerable<byte> keys)
        => [.. keys.SelectMany(key => Enumerable.Repeat(key, key == Escape ? 2 : 1))];

    public static byte[] Encode(TerminalSize size)
        => [Escape, Size, (byte)(size.Columns >> 8), (byte)size.Columns, (byte)(size.Rows >> 8), (byte)size.Rows];

    /// <returns>The keys in the next piece of the input.</returns>
    public byte[] Decode(byte[] piece)
    {
        List<byte> keys = [];
        foreach (var next in piece)
        {
            _pending.Add(next);
            if (_pending is [not Escape] or [Escape, not Size])
                keys.Add(next);
            else if (_pending is [_, _, var columnsHigh, var columnsLow, var rowsHigh, var rowsLow])
                resize(new((columnsHigh << 8) | columnsLow, (rowsHigh << 8) | rowsLow));
            else
                continue;
            _pending.Clear();
        }
        return [.. keys];
    }
}

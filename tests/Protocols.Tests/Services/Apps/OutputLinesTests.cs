using System.Text;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class OutputLinesTests
{
    readonly List<string> _log = [];

    OutputLines Lines => field ??= new(_log.Add);

    [Fact]
    public void Lines_may_arrive_in_any_pieces()
    {
        Write("grün\r\n\nlast", pieceBytes: 1);
        Lines.End(TimeSpan.Zero);
        Assert.Equal(["grün", "", "last"], _log);
    }

    [Fact]
    public void A_long_line_is_split_between_characters()
    {
        var line = new string('€', OutputLines.LineBytesMax / 2);
        Write(line + '\n', pieceBytes: 1_000);
        Assert.Equal((2, line), (_log.Count, string.Concat(_log).Replace(OutputLines.Mark, "")));
        Assert.EndsWith(OutputLines.Mark, _log[0]);
    }

    [Fact]
    public void A_log_keeps_a_long_line_whole_and_splits_a_longer_one_between_words()
    {
        var lines = new OutputLines(_log.Add, OutputLines.LogLineBytesMax);
        var longest = new string('x', OutputLines.LogLineBytesMax);
        lines.Add(Encoding.UTF8.GetBytes($"{longest}\n{longest[5..]} order-4711\n"), TimeSpan.Zero);
        Assert.Equal([longest, $"{longest[5..]} {OutputLines.Mark}", "order-4711"], _log);
    }

    [Fact]
    public void A_flood_is_counted_exactly_and_logging_resumes_after_a_second()
    {
        const int burst = OutputLines.BurstBytes / OutputLines.LineCostMin, dropped = 30_000;
        string[] flood = [.. Enumerable.Range(0, burst + dropped + OutputLines.TailLines).Select(n => $"{n}")];
        Write(string.Join('\n', flood) + '\n', pieceBytes: 4_001);
        Assert.Equal(flood[..burst], _log);

        Lines.Add("calm\n"u8, TimeSpan.FromSeconds(1));

        Assert.StartsWith($"LogLimit: dropped {dropped} lines", _log[burst], StringComparison.Ordinal);
        Assert.Equal([.. flood[^OutputLines.TailLines..], "calm"], _log[(burst + 1)..]);
    }

    void Write(string text, int pieceBytes)
    {
        foreach (var piece in Encoding.UTF8.GetBytes(text).Chunk(pieceBytes))
            Lines.Add(piece, TimeSpan.Zero);
    }
}

using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.TestKit.Sim;

namespace QuilActors.Cli.Sim;

/// <summary>The trace of a run as lines of JSON: what <c>quil sim run --trace</c> writes.</summary>
static class TraceFile
{
    public static string Line(TraceRecord record) => string.Create(CultureInfo.InvariantCulture,
        $"{{\"i\":{record.Index},\"t\":{record.Ticks},\"n\":{record.Node},\"a\":{record.Actor},"
        + $"\"k\":\"{record.Kind.ToString().ToLowerInvariant()}\",\"type\":{Quoted(record.Type)},"
        + $"\"h\":\"{record.Payload:x16}\"}}");

    /// <exception cref="CliException">The file is missing, or a line is not a trace record.</exception>
    public static IEnumerable<TraceRecord> Read(string path)
    {
        const string hint = "make one with quil sim run --trace FILE";
        return File.ReadLines(NamedFile.Require(path, hint)).Select((line, index) =>
        {
            try
            {
                return Record(line);
            }
            catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException
                or FormatException or ArgumentException)
            {
                throw new CliException(
                    ExitCode.Usage, "NoTrace", $"line {index + 1} of {path} is not a valid trace record", hint);
            }
        });
    }

    static TraceRecord Record(string line)
    {
        using var document = JsonDocument.Parse(line);
        var record = document.RootElement;
        return new TraceRecord(
            record.GetProperty("i").GetInt64(), record.GetProperty("t").GetInt64(), record.GetProperty("n").GetInt32(),
            record.GetProperty("a").GetInt64(), Enum.Parse<TraceKind>(record.GetProperty("k").GetString()!, true),
            record.GetProperty("type").GetString()!,
            ulong.Parse(record.GetProperty("h").GetString()!, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
    }

    static string Quoted(string text) => Printer.CompactJson(JsonValue.Create(text));
}

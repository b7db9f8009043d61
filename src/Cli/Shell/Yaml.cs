using System.Text.Json;
using System.Text.Json.Nodes;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace QuilActors.Cli.Shell;

/// <summary>Writes a JSON document as block YAML. Strings are quoted wherever YAML could read them as another
/// type.</summary>
static class Yaml
{
    static readonly EmitterSettings Settings = EmitterSettings.Default.WithIndentedSequences().WithNewLine("\n");

    public static string Of(JsonNode? node)
    {
        using var text = new StringWriter();
        var emitter = new Emitter(text, Settings);
        ParsingEvent[] events = [new StreamStart(), new DocumentStart(), .. EventsOf(node), new DocumentEnd(true)];
        Array.ForEach(events, emitter.Emit);
        return text.ToString().TrimEnd('\n');
    }

    static IEnumerable<ParsingEvent> EventsOf(JsonNode? node) => node switch
    {
        JsonObject fields =>
        [
            new MappingStart(),
            .. fields.SelectMany(static field => EventsOf(field.Value).Prepend(ScalarOf(field.Key))),
            new MappingEnd(),
        ],
        JsonArray items =>
            [new SequenceStart(default, default, true, default), .. items.SelectMany(EventsOf), new SequenceEnd()],
        _ when node?.GetValueKind() == JsonValueKind.String => [ScalarOf(node.GetValue<string>())],
        _ => [new Scalar(node?.ToJsonString() ?? "null")],
    };

    /// <summary>The emitter quotes only for syntax, and would write "12" or "no" as a number or a boolean.</summary>
    static Scalar ScalarOf(string text)
    {
        var isPlain = text.Length > 0 && char.IsAsciiLetter(text[0])
            && text.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' or '.' or '/')
            && text.ToLowerInvariant() is not ("true" or "false" or "yes" or "no" or "on" or "off" or "null" or "y" or
                "n");
        return new(default, default, text, isPlain ? ScalarStyle.Plain : ScalarStyle.DoubleQuoted, true, true);
    }
}

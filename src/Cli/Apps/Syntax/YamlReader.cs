using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace QuilActors.Cli.Apps;

/// <summary>Builds trees from the events of YamlDotNet's parser. The limits apply to the trees as they are with every
/// alias expanded, and to all files of one reader together.</summary>
sealed class YamlReader(Diagnostics report)
{
    public const int DepthMax = 64, NodesMax = 200_000;

    const string MergeKey = "<<", StringTag = "tag:yaml.org,2002:str";
    const string NoBreakSpaces = "replace the no-break spaces by ordinary ones";

    readonly Dictionary<AnchorName, YamlValue> _anchors = [];
    int _nodes;

    /// <summary>The documents of a file, without the empty ones.</summary>
    /// <exception cref="CliException">The text is not YAML, or exceeds a limit.</exception>
    public List<YamlValue> Read(string text, SourceLine file)
    {
        try
        {
            try
            {
                return ReadStrict(text, file);
            }
            catch (YamlException)
            {
                return ReadStrict(LenientYaml.ToStrict(text), file);
            }
        }
        catch (YamlException e)
        {
            var line = (int)e.End.Line;
            var cause = PastingFault(text.Split('\n').Take(line).TakeLast(2)) ?? e.Message;
            throw report.Fatal(file with { Line = line }, $"this is not valid YAML: {cause}");
        }
    }

    /// <summary>Counts a further use of a tree against the limits.</summary>
    public void CountCopy(YamlValue value, SourceLine at, int depth = 0)
    {
        Count(at, depth);
        foreach (var child in (value as YamlMap)?.Entries.Values ?? (value as YamlList)?.Items ?? [])
            CountCopy(child, at, depth + 1);
    }

    /// <summary>What copying from a web page does to the lines at an error; null for none of that.</summary>
    static string? PastingFault(IEnumerable<string> lines) => lines.Select(static line => line.TrimStart(' ') switch
    {
        ['\t', ..] => "indent with spaces, not tabs",
        ['`', '`', '`', ..] => "remove the Markdown fences",
        _ => line.Contains('\u00A0', StringComparison.Ordinal) ? NoBreakSpaces : null,
    }).OfType<string>().LastOrDefault();

    void Count(SourceLine at, int depth)
    {
        if (depth > DepthMax)
            throw report.Fatal(at, $"values are nested more than {DepthMax} levels deep");
        if (++_nodes > NodesMax)
            throw report.Fatal(at, $"with its aliases expanded, the project has more than {NodesMax} values");
    }

    List<YamlValue> ReadStrict(string text, SourceLine file)
    {
        _anchors.Clear();
        var scanner = new Scanner(new StringReader(text));
        var (parser, documents) = (new Parser(scanner), new List<YamlValue>());
        try
        {
            parser.Consume<StreamStart>();
            while (parser.TryConsume<DocumentStart>(out _))
            {
                documents.Add(ReadNode(parser, file, depth: 0));
                parser.Consume<DocumentEnd>();
            }
            return documents.FindAll(static document => !document.IsNull);
        }
        catch (YamlException e) when (e.End.Index == 0)
        {
            throw new YamlException(scanner.CurrentPosition, scanner.CurrentPosition, e.Message, e);
        }
        catch (InvalidOperationException)
        {
            // The scanner fails in this way at a line within brackets that is not indented.
            throw new YamlException(scanner.CurrentPosition, scanner.CurrentPosition, "a bracket above is not closed");
        }
    }

    YamlValue ReadNode(Parser parser, SourceLine parent, int depth)
    {
        var at = parent with { Line = (int)parser.Current!.Start.Line };
        if (parser.TryConsume<AnchorAlias>(out var alias))
        {
            var target = _anchors.GetValueOrDefault(alias.Value)
                ?? throw report.Fatal(at, "this alias follows no complete anchor; quote text that begins with *");
            CountCopy(target, at, depth);
            return target;
        }
        Count(at, depth);
        var start = parser.Consume<NodeEvent>();
        var tag = start.Tag.IsEmpty ? null : start.Tag.Value;
        if (tag is ['!', ..] and not (YamlValue.Reset or YamlValue.Override))
        {
            Action<SourceLine, string> tell = start is Scalar ? report.Refuse : report.Warn;
            tell(at, "an unknown tag would be dropped; put text that begins with ! in quotes");
        }
        YamlValue value = start switch
        {
            Scalar { Style: ScalarStyle.Plain } plain when tag != StringTag => PlainScalars.Resolve(at, plain.Value),
            Scalar text => new YamlScalar(at, text.Value),
            SequenceStart => ReadList(parser, at, depth + 1),
            _ => ReadMap(parser, at, depth + 1),
        };
        value = value with { Tag = tag };
        if (!start.Anchor.IsEmpty)
            _anchors[start.Anchor] = value;
        return value;
    }

    YamlList ReadList(Parser parser, SourceLine at, int depth)
    {
        var items = new List<YamlValue>();
        while (!parser.TryConsume<SequenceEnd>(out _))
            items.Add(ReadNode(parser, at, depth));
        return new(at, items);
    }

    YamlMap ReadMap(Parser parser, SourceLine at, int depth)
    {
        var (entries, merged) = (new OrderedDictionary<string, YamlValue>(), new List<YamlValue>());
        while (!parser.TryConsume<MappingEnd>(out _))
        {
            var (key, value) = (ReadNode(parser, at, depth), ReadNode(parser, at, depth));
            if (key is not YamlScalar scalar || (scalar.Spelling ?? scalar.Text) is not { } name)
                report.Refuse(key.At, "a key must be text; put a value that begins with { in quotes");
            else if (name is ['\u00A0', ..])
                throw report.Fatal(key.At, NoBreakSpaces);
            else if (name == MergeKey)
                merged.AddRange((value as YamlList)?.Items ?? [value]);
            else if (!entries.TryAdd(name, value with { At = key.At }))
                report.Refuse(key.At, $"the key {name} is in line {entries[name].At.Line} already");
        }
        foreach (var other in merged.Where(static one => one is not YamlMap))
            report.Refuse(other.At, $"{MergeKey} can merge only mappings");
        // The mapping's own keys win, and then those of the first alias.
        foreach (var (name, value) in merged.OfType<YamlMap>().SelectMany(static map => map.Entries))
            entries.TryAdd(name, value);
        return new(at, entries);
    }
}

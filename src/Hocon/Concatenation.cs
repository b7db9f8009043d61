using System.Text;

namespace QuilActors.Hocon;

/// <summary>HOCON value concatenation: joins adjacent scalars or arrays, and merges adjacent objects.</summary>
static class Concatenation
{
    /// <summary>Concatenates at parse time, or defers to the resolver if a part is a substitution.</summary>
    public static Node OfParts(List<Node> parts)
    {
        var real = parts.Where(static p => p is not BlankNode).ToList();
        CheckKinds(real, join: null);
        var origin = parts[0].Origin;
        if (real.Exists(static p => p.IsLazy))
            return new JoinNode(parts, origin);
        if (real[0] is ObjectNode)
        {
            var merged = new ObjectNode(origin);
            foreach (var part in real)
                merged.MergeFrom((ObjectNode)part);
            return merged;
        }
        return real[0] is ArrayNode ? Arrays(real, origin) : new ScalarNode(ScalarKind.Text, Text(parts), origin);
    }

    public static ArrayNode Arrays(IEnumerable<Node> parts, Origin origin)
        => new(origin) { Items = [.. parts.SelectMany(static p => ((ArrayNode)p).Items)] };

    /// <summary>Concatenates scalars. Whitespace is kept; an undefined (null) part is empty.</summary>
    public static string Text(IEnumerable<Node?> parts)
    {
        var text = new StringBuilder();
        foreach (var part in parts)
            text.Append((part as ScalarNode)?.Text ?? (part as BlankNode)?.Text);
        return text.ToString();
    }

    /// <param name="real">The parts without whitespace.</param>
    /// <param name="join">The origin to report for substituted parts; null to report the part's own.</param>
    /// <exception cref="HoconException">Parts of different kinds.</exception>
    public static void CheckKinds(List<Node> real, Origin? join)
    {
        Node? known = null;
        foreach (var part in real)
        {
            if (part.IsLazy)
                continue;
            if (known is not null && Kind(known) != Kind(part))
            {
                throw new HoconException(join ?? part.Origin,
                    $"{Kind(part)} cannot be joined to {Kind(known)}; separate them by ',' or a new line");
            }
            known = part;
        }
    }

    static string Kind(Node part) => part switch
    {
        ArrayNode => "an array",
        ScalarNode => "a string",
        _ => "an object",
    };
}

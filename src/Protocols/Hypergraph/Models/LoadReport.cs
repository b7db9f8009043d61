using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Models;

/// <summary>How one file was read. It is complete once all its records have been enumerated.</summary>
sealed class LoadReport(Action<string> warn)
{
    /// <summary>The rows or documents.</summary>
    public long Count { get; set; }

    /// <summary>What <see cref="Count"/> counts, in the singular.</summary>
    public string Unit { get; set; } = "document";

    public bool IsPropertyGraph { get; set; }

    /// <summary>Phrases such as "separator tab".</summary>
    public List<string> Choices { get; } = [];

    public List<(string Name, string Type)> Columns { get; } = [];

    /// <summary>The names in <see cref="DataShape.Ordered"/> that matched a field.</summary>
    public HashSet<string> Ordered { get; } = [];

    /// <summary>Reports a guess that may be wrong, or content that is not stored.</summary>
    public void Warn(string what, string remedy) => warn($"{what}; {remedy}");

    public void SkipEmpty(LineTally empty)
    {
        if (empty.Count > 0)
            Choices.Add($"skipped as empty: {empty.Lines}");
    }
}

/// <summary>Counts the lines that share a finding, so that one warning covers any number of them.</summary>
sealed class LineTally
{
    long _firstLine;

    public long Count { get; private set; }

    /// <summary>An excerpt from the first line.</summary>
    public string Example { get; private set; } = "";

    public string Lines => Count > 1 ? $"line {_firstLine} and {Count - 1} more" : $"line {_firstLine}";

    public void Add(long line, string example = "")
    {
        if (Count++ == 0)
            (_firstLine, Example) = (line, GraphException.Excerpt(example));
    }
}

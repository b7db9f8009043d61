namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Why data, a query or an update is refused.</summary>
public enum GraphFault
{
    /// <summary>It is not in its grammar.</summary>
    Syntax,

    /// <summary>A text, a term or a statement is too long.</summary>
    TooLarge,

    /// <summary>It ran for too long.</summary>
    Time,

    /// <summary>It is over another of its budgets.</summary>
    Budget,

    /// <summary>It would reach another host, or say what only the node may say.</summary>
    Denied,

    /// <summary>The format that was asked for cannot say the answer.</summary>
    Format,
    NoGraph,
    GraphExists,
    Unavailable,
    DiskFull,
}

/// <summary>Ends the reading of a text or the run of a query, from any depth.</summary>
public sealed class GraphException(GraphFault fault, string message, string hint = "") : Exception(message)
{
    public GraphFault Fault { get; } = fault;

    /// <summary>What to do; may be empty.</summary>
    public string Hint { get; } = hint;

    /// <summary>Which budget is exceeded, if one is.</summary>
    public string? Budget { get; init; }

    public static GraphException Over(string budget, string limit, string hint, GraphFault fault = GraphFault.Budget)
        => new(fault, $"over the budget '{budget}' of {limit}", hint) { Budget = budget };

    /// <summary>So much of a user's text as a message should have.</summary>
    public static string Excerpt(string text) => Excerpt(text, 80);

    public static string Excerpt(string text, int chars)
        => text.Length <= chars ? text : text[..(chars - (char.IsHighSurrogate(text[chars - 3]) ? 3 : 2))] + "..";
}

namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Why data, a query or an update is refused.</summary>
public enum GraphFault
{
    /// <summary>The input has a syntax error.</summary>
    Syntax,

    /// <summary>A text, a term or a statement is too long.</summary>
    TooLarge,

    /// <summary>It ran for too long.</summary>
    Time,

    /// <summary>A budget other than time is exceeded.</summary>
    Budget,

    /// <summary>It would contact another host, or write statements reserved for the node.</summary>
    Denied,

    /// <summary>The requested format cannot represent the result.</summary>
    Format,
    NoGraph,
    GraphExists,
    Unavailable,
    DiskFull,
}

/// <summary>Aborts parsing or query evaluation.</summary>
public sealed class GraphException(GraphFault fault, string message, string hint = "") : Exception(message)
{
    public GraphFault Fault { get; } = fault;

    /// <summary>What to do; may be empty.</summary>
    public string Hint { get; } = hint;

    /// <summary>Which budget is exceeded, if one is.</summary>
    public string? Budget { get; init; }

    public static GraphException Over(string budget, string limit, string hint, GraphFault fault = GraphFault.Budget)
        => new(fault, $"over the budget '{budget}' of {limit}", hint) { Budget = budget };

    /// <summary>Truncates user input for use in a message.</summary>
    public static string Excerpt(string text) => Excerpt(text, 80);

    public static string Excerpt(string text, int chars)
        => text.Length <= chars ? text : text[..(chars - (char.IsHighSurrogate(text[chars - 3]) ? 3 : 2))] + "..";
}

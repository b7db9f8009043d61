using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Assigns each variable of a request its slot in a row.</summary>
sealed class VariableSlots
{
    const int VariablesMax = 1024;

    readonly Dictionary<string, int> _slots = [];

    /// <summary>Variable names by slot. Those visible to the query begin with <c>?</c>.</summary>
    public List<string> Names { get; } = [];

    public int Named(string name) => SlotOf("?" + name);

    public int Blank(string label) => SlotOf("_:" + label);

    public int Unnamed() => SlotOf($"[{Names.Count}]");

    int SlotOf(string name)
    {
        if (_slots.TryAdd(name, Names.Count))
            Names.Add(name);
        return Names.Count <= VariablesMax
            ? _slots[name]
            : throw GraphException.Over("variables", $"{VariablesMax}", "split it into several queries");
    }
}

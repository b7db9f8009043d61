namespace QuilActors.Protocols.Hypergraph.Rdf;

/// <summary>Creates blank nodes whose labels are scoped to one document or request.</summary>
/// <param name="scope">Letters and digits that no other document has.</param>
sealed class BlankNodes(string scope)
{
    long _made;

    public Term Labelled(string label) => Term.Blank($"b{scope}_{label}");

    public Term Fresh() => Term.Blank($"b{scope}n{++_made}");
}

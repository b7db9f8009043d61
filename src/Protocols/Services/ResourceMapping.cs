using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Protocols.Services;

/// <summary>Maps one kind of resource in the service table to RDF triples.</summary>
abstract class ResourceMapping(string type, IEnumerable<string> properties)
{
    const string Front = "urn:quilactors:service:";

    public Term Class { get; } = Word(type);

    /// <summary>The first is rdf:type.</summary>
    public Term[] Properties { get; } = [RdfNames.Type, .. properties.Select(Word)];

    /// <summary>An upper bound on the number of resources.</summary>
    public required Func<TableTransaction, long> Count { get; init; }

    public static bool IsOne(Term term)
        => term.Kind == TermKind.Iri && term.Text.StartsWith(Front, StringComparison.Ordinal);

    public static Term IriOf(string kind, string name)
        => Term.Iri($"{Front}{kind}/{Uri.EscapeDataString(name).Replace("%2F", "/", StringComparison.Ordinal)}");

    public abstract IEnumerable<Quad> Triples(TableTransaction tx, Term? subject, Term? predicate, Action step);

    protected static string? NameIn(Term iri, string kind)
        => IsOne(iri) && iri.Text.AsSpan(Front.Length) is var path && path.StartsWith(kind, StringComparison.Ordinal)
            && path[kind.Length..] is ['/', .. var name] ? Uri.UnescapeDataString(name) : null;

    protected static IEnumerable<Term> TermsOf(object? value) => value switch
    {
        null => [],
        Term term => [term],
        string text => [Term.Literal(text)],
        bool flag => [Term.Of(flag)],
        IEnumerable<string> texts => texts.Select(static text => Term.Literal(text)),
        _ => [Term.Of(Convert.ToInt64(value, null))],
    };

    static Term Word(string prefixed) => Term.Iri(prefixed.Split(':') is ["os", var name]
        ? Vocabulary.OsPrefix + name : Vocabulary.OsxPrefix + prefixed.Split(':')[1]);
}

/// <param name="kind">The IRI segment before a resource's name.</param>
/// <param name="type">The RDF class.</param>
/// <param name="fields">A value is a term, text, texts, a flag, a whole number, or null for none.</param>
sealed class ResourceMapping<T>(
    string kind, string type, params (string Property, Func<TableTransaction, T, object?> Value)[] fields)
    : ResourceMapping(type, fields.Select(static one => one.Property))
    where T : class
{
    public required Func<TableTransaction, IEnumerable<T>> All { get; init; }

    /// <summary>Looks up an unvalidated name. It may return a resource with a different name.</summary>
    public required Func<TableTransaction, string, T?> Find { get; init; }

    public required Func<T, string> Name { get; init; }

    public override IEnumerable<Quad> Triples(TableTransaction tx, Term? subject, Term? predicate, Action step)
    {
        var things = subject is null ? All(tx)
            : NameIn(subject, kind) is { } name && Find(tx, name) is { } found && Name(found) == name
                && IriOf(kind, name).Equals(subject) ? [found] : [];
        foreach (var thing in things)
        {
            step();
            var node = subject ?? IriOf(kind, Name(thing));
            for (var at = 0; at < Properties.Length; at++)
            {
                if (predicate?.Equals(Properties[at]) == false)
                    continue;
                foreach (var value in TermsOf(at == 0 ? Class : fields[at - 1].Value(tx, thing)))
                    yield return new Quad(node, Properties[at], value);
            }
        }
    }
}

using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>A record of a schema. It has an <see cref="RdfClassAttribute"/> and a constructor that takes its IRI.
/// </summary>
public interface IRecord
{
    /// <summary>The record's IRI, or <c>_:</c> and a label for a blank node.</summary>
    string Iri { get; }
}

[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class RdfClassAttribute(string iri) : Attribute
{
    public string Iri => iri;
}

/// <summary>Maps a property to an RDF predicate. Every stored record must have the <c>required</c> properties; any
/// other property keeps its initial value if the record lacks it.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class RdfFieldAttribute(string iri) : Attribute
{
    public string Iri => iri;

    /// <summary>The maximum size in bytes of a string, array or BigInteger.</summary>
    public int Size { get; set; } = int.MaxValue;

    /// <summary>Whether a BigInteger field is unsigned.</summary>
    public bool IsUnsigned { get; set; }

    /// <summary>Whether a reference is a member, which makes its record a hyperedge.</summary>
    public bool IsRole { get; set; }
}

/// <summary>A reference to another record, which may not exist.</summary>
public sealed record Ref<T>(string Iri) : IReference where T : class, IRecord
{
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(record))]
    public static implicit operator Ref<T>?(T? record) => record is null ? null : new Ref<T>(record.Iri);

    /// <summary>The referenced record. Valid only inside the expressions of a <see cref="Match{T}"/>.</summary>
    /// <exception cref="InvalidOperationException">Called outside a query expression.</exception>
    public T Follow() => throw new InvalidOperationException(
        $"Follow() works only in Where, OrderBy and Select; read {Iri} with graph.FindAsync<{typeof(T).Name}>(iri)");
}

/// <summary>Parses default values that generated code cannot express as C# constants.</summary>
public static class RdfDefault
{
    /// <param name="datatype">Its name in XML Schema.</param>
    public static T Of<T>(string text, string datatype)
        => (T)(FieldValues.Read(Term.Literal(text, Xsd.Prefix + datatype), typeof(T))
            ?? throw new FormatException($"'{text}' is not a valid {typeof(T).Name}"));
}

interface IReference
{
    string Iri { get; }
}

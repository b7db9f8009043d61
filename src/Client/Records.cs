using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client;

/// <summary>A record of a schema. It has an <see cref="RdfClassAttribute"/> and a constructor that takes its IRI.
/// </summary>
public interface IRecord
{
    /// <summary>Of one that was stored without a name: <c>_:</c> and a label.</summary>
    string Iri { get; }
}

[AttributeUsage(AttributeTargets.Class, Inherited = false)]
public sealed class RdfClassAttribute(string iri) : Attribute
{
    public string Iri => iri;
}

/// <summary>Each stored record has a property that is <c>required</c>. Any other keeps its initial value where the
/// record does not have it.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class RdfFieldAttribute(string iri) : Attribute
{
    public string Iri => iri;

    /// <summary>The most bytes of a text, an array or a BigInteger.</summary>
    public int Size { get; set; } = int.MaxValue;

    /// <summary>Of a BigInteger.</summary>
    public bool IsUnsigned { get; set; }
}

/// <summary>Leads to another record, which need not be there.</summary>
public sealed record Ref<T>(string Iri) : IReference where T : class, IRecord
{
    [return: System.Diagnostics.CodeAnalysis.NotNullIfNotNull(nameof(record))]
    public static implicit operator Ref<T>?(T? record) => record is null ? null : new Ref<T>(record.Iri);

    /// <summary>That record, inside the expressions of a <see cref="Match{T}"/>.</summary>
    /// <exception cref="InvalidOperationException">Anywhere else.</exception>
    public T Follow() => throw new InvalidOperationException(
        $"Follow() is for Where, OrderBy and Select; read {Iri} by graph.FindAsync<{typeof(T).Name}>(iri)");
}

/// <summary>For generated code: the defaults that C# has no constants for.</summary>
public static class RdfDefault
{
    /// <param name="datatype">Its name in XML Schema.</param>
    public static T Of<T>(string text, string datatype)
        => (T)(FieldValues.Read(Term.Literal(text, Xsd.Prefix + datatype), typeof(T))
            ?? throw new FormatException($"'{text}' is no {typeof(T).Name}"));
}

interface IReference
{
    string Iri { get; }
}

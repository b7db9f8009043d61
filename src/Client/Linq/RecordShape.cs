using System.Reflection;
using System.Runtime.CompilerServices;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client.Linq;

/// <param name="Default">The value for records that lack the field, or null.</param>
sealed record FieldShape(PropertyInfo Property, RdfFieldAttribute Declared, bool IsRequired, Term? Default)
{
    public Term Iri { get; } = RecordShape.IriOf(Declared.Iri);

    public Type Held { get; } = RecordShape.Plain(Property.PropertyType);

    public bool IsReference => Held.IsAssignableTo(typeof(IReference));

    public string Name => $"{Property.ReflectedType!.Name}.{Property.Name}";

    /// <exception cref="GraphException">The property cannot hold it.</exception>
    public object? Read(Term record, Term? stored) => (stored ?? Default) is not { } term ? null
        : (!IsReference ? FieldValues.Read(term, Held)
            : term.Kind == TermKind.Literal ? null
            : Activator.CreateInstance(Held, RecordShape.NameOf(term)))
        ?? throw new GraphException(GraphFault.Format, $"{record} has {GraphException.Excerpt($"{term}")} as {Iri}, "
            + $"which {Name} cannot hold", "`quil hg schema FILE --check` lists all schema violations");

    /// <exception cref="GraphException">The schema does not allow it.</exception>
    public Term? Of(IRecord record) => Property.GetValue(record) switch
    {
        null when IsRequired || Default is not null
            => throw new GraphException(GraphFault.Syntax, $"{Name} of <{record.Iri}> is null", "give it a value"),
        null => null,
        var value when FieldValues.Fits(value, Declared.Size, Declared.IsUnsigned) => RecordShape.TermOf(value),
        _ => throw new GraphException(GraphFault.TooLarge, $"{Name} of <{record.Iri}> does not fit into "
            + $"{Declared.Size} bytes{(Declared.IsUnsigned ? " (unsigned)" : "")}"),
    };
}

/// <summary>The mapping between a C# record type and RDF statements.</summary>
sealed class RecordShape
{
    static readonly ConditionalWeakTable<Type, RecordShape> Known = [];

    readonly ConstructorInfo _constructor;

    RecordShape(Type type)
    {
        Class = IriOf(type.GetCustomAttribute<RdfClassAttribute>()?.Iri ?? throw Refuse("has no [RdfClass]"));
        _constructor = type.GetConstructor([typeof(string)]) ?? throw Refuse("has no constructor that takes its IRI");
        var initial = New("urn:initial");
        Fields = [.. from property in type.GetProperties()
                     let declared = property.GetCustomAttribute<RdfFieldAttribute>()
                     where declared is not null
                     let isRequired = property.IsDefined(typeof(RequiredMemberAttribute))
                     let absent = isRequired ? null : property.GetValue(initial)
                     select new FieldShape(property, declared, isRequired, absent is null ? null : TermOf(absent))];
        if (Fields.Find(static one => !one.Property.CanWrite || !(one.IsReference || FieldValues.Knows(one.Held)))
            is { } odd)
            throw Refuse($"cannot have {odd.Name}: a field needs a setter and a type that schemas support");

        NotSupportedException Refuse(string why) => new($"{type.Name} {why}; `quil hg schema --csharp` writes records");
    }

    public Term Class { get; }

    public List<FieldShape> Fields { get; }

    public static RecordShape Of(Type type) => Known.GetValue(type, static type => new RecordShape(type));

    public static Type Plain(Type type) => Nullable.GetUnderlyingType(type) ?? type;

    /// <summary>Validates an IRI. Caller text enters SPARQL only here and through <see cref="TermOf"/>.</summary>
    /// <exception cref="GraphException">The text is not an absolute IRI.</exception>
    public static Term IriOf(string text) => Iris.IsValid(FieldValues.Text(text).Text) ? Term.Iri(text)
        : throw new GraphException(GraphFault.Syntax, $"'{GraphException.Excerpt(text)}' is not an absolute IRI",
            text.StartsWith("_:", StringComparison.Ordinal) ? "a blank node can only be changed with SPARQL"
                : "use one like urn:data:books:7, and escape keys with Uri.EscapeDataString");

    /// <summary>Null for a value of a type that no field can have.</summary>
    public static Term? TermOf(object value) => value switch
    {
        IReference reference => IriOf(reference.Iri),
        IRecord record => IriOf(record.Iri),
        _ => FieldValues.TermOf(value),
    };

    public static string NameOf(Term record) => record.Kind == TermKind.Blank ? $"{record}" : record.Text;

    public object New(string iri) => _constructor.Invoke([iri]);

    public IEnumerable<Quad> Quads(IRecord record)
    {
        var subject = IriOf(record.Iri);
        List<Quad> quads = [new(subject, RdfNames.Type, Class)];
        foreach (var field in Fields)
        {
            if (field.Of(record) is { } value)
                quads.Add(new Quad(subject, field.Iri, value));
        }
        return EdgeStatements.Declare(quads, iri => Fields.Exists(one => one.Declared.IsRole && one.Iri.Equals(iri)));
    }
}

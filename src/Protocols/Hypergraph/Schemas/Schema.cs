using System.Numerics;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Hypergraph.Schemas;

/// <summary>A 1-based position in a source text.</summary>
readonly record struct TextPlace(long Line, long Column)
{
    public override string ToString() => $"line {Line}, column {Column}";
}

/// <summary>A statement and where its terms are written. A literal has the place of its predicate.</summary>
sealed record PlacedQuad(Quad Quad, TextPlace Subject, TextPlace Predicate, TextPlace Object);

sealed record SchemaFault(TextPlace At, string Message)
{
    public override string ToString() => $"{At}: {Message}";
}

enum FieldKind
{
    Uint,
    Int,
    Float,
    Bool,
    ByteArray,
    String,
    Struct,
    Decimal,
    Date,
    DateTime,
    Reference,
}

/// <param name="Size">The size in bytes; for strings and byte arrays, the maximum.</param>
/// <param name="Target">The referenced class.</param>
sealed record FieldType(FieldKind Kind, int Size, Term? Target = null)
{
    /// <summary>The C# type of the field's values.</summary>
    public Type Held => (Kind, Size) switch
    {
        (FieldKind.Uint, 1) => typeof(byte),
        (FieldKind.Uint, 2) => typeof(ushort),
        (FieldKind.Uint, 4) => typeof(uint),
        (FieldKind.Uint, 8) => typeof(ulong),
        (FieldKind.Uint, 16) => typeof(UInt128),
        (FieldKind.Int, 1) => typeof(sbyte),
        (FieldKind.Int, 2) => typeof(short),
        (FieldKind.Int, 4) => typeof(int),
        (FieldKind.Int, 8) => typeof(long),
        (FieldKind.Int, 16) => typeof(Int128),
        (FieldKind.Uint or FieldKind.Int, _) => typeof(BigInteger),
        (FieldKind.Float, 4) => typeof(float),
        (FieldKind.Float, _) => typeof(double),
        (FieldKind.Bool, _) => typeof(bool),
        (FieldKind.ByteArray or FieldKind.Struct, _) => typeof(byte[]),
        (FieldKind.Decimal, _) => typeof(decimal),
        (FieldKind.Date, _) => typeof(DateOnly),
        (FieldKind.DateTime, _) => typeof(DateTimeOffset),
        _ => typeof(string),
    };

    /// <summary>Null if the term is not a literal of this type and size.</summary>
    public object? Read(Term term) => Target is null && FieldValues.Read(term, Held) is { } value
        && FieldValues.Fits(value, Size, Kind == FieldKind.Uint) ? value : null;

    public override string ToString() => Kind switch
    {
        FieldKind.Reference => $"reference to {TermText.Prefixed(Target!)}",
        FieldKind.Bool or FieldKind.Decimal or FieldKind.Date or FieldKind.DateTime => $"{Kind}",
        _ => $"{Kind} of {Size} {(Size == 1 ? "byte" : "bytes")}",
    };
}

/// <param name="Default">For a record that does not have it: a literal, or <c>rdf:nil</c> for no value. Null where
/// each record must have it.</param>
/// <param name="IsRole">A member of the hyperedge that its class is; its order is the role's number.</param>
sealed record SchemaField(
    Term Iri, FieldType Type, int Order, Term? Default, bool IsRole, bool IsIndexed, string Comment, TextPlace At)
{
    /// <summary>The size in the body layout. Roles are stored outside the body.</summary>
    public int Bytes => IsRole ? 0 : Type.Size;

    public bool MayBeNull => RdfNames.Nil.Equals(Default);
}

/// <param name="Fields">By order.</param>
sealed record SchemaClass(Term Iri, IReadOnlyList<SchemaField> Fields, string Comment, TextPlace At)
{
    public long Bytes => Fields.Sum(static one => (long)one.Bytes);
}

/// <summary>Classes whose records have fields of fixed types and sizes.</summary>
/// <param name="Classes">By IRI.</param>
sealed record Schema(IReadOnlyList<SchemaClass> Classes);

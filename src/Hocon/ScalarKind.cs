namespace QuilActors.Hocon;

/// <summary>The type of a <see cref="HoconScalar"/>.</summary>
enum ScalarKind
{
    /// <summary>Quoted, unquoted or joined text.</summary>
    Text,

    /// <summary>An unquoted JSON number outside a concatenation.</summary>
    Number,

    /// <summary>An unquoted <c>true</c> or <c>false</c> outside a concatenation.</summary>
    Boolean,

    /// <summary>An unquoted <c>null</c> outside a concatenation.</summary>
    Null,
}

using System.Linq.Expressions;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Client.Linq;

/// <summary>Compiles a Select expression into a function that reads records and fields from a result row.</summary>
sealed class Projection : ExpressionVisitor
{
    readonly ParameterExpression _row = Expression.Parameter(typeof(Term[]));
    readonly List<string> _columns = [];
    readonly RecordBinding _matched;
    readonly ParameterExpression? _self;

    /// <param name="result">Null for the record itself.</param>
    public Projection(RecordBinding matched, LambdaExpression? result)
    {
        (_matched, _self) = (matched, result?.Parameters[0]);
        ColumnOf(matched.Variable);
        Read = result is null ? Record(matched) : Expression.Lambda<Func<Term?[], object?>>(
            Expression.Convert(Visit(result.Body)!, typeof(object)), _row).Compile();
    }

    public IReadOnlyList<string> Columns => _columns;

    public Func<Term?[], object?> Read { get; }

    public override Expression? Visit(Expression? node)
    {
        // (int?)book.Author.Follow().Born is null where there is no such author.
        var inner = node is UnaryExpression { NodeType: ExpressionType.Convert } cast
            && Nullable.GetUnderlyingType(cast.Type) == cast.Operand.Type ? cast.Operand : node;
        var read = _matched.RecordAt(node, _self!) is { } record ? Record(record)
            : _matched.FieldAt(inner, _self!) is var (owner, field) ? Field(owner, field, node!.Type)
            : node is MemberExpression { Member.Name: nameof(IRecord.Iri) } member
                && _matched.RecordAt(member.Expression, _self!) is { } named ? Name(named)
            : null;
        return read is null ? base.Visit(node)
            : Expression.Convert(Expression.Invoke(Expression.Constant(read), _row), node!.Type);
    }

    Func<Term?[], object?> Name(RecordBinding record)
    {
        var column = ColumnOf(record.Variable);
        return row => row[column] is { } iri ? RecordShape.NameOf(iri) : null;
    }

    Func<Term?[], object?> Record(RecordBinding record)
    {
        var name = Name(record);
        var fields = record.Shape.Fields.ConvertAll(field => (field.Property, Field(record, field, typeof(object))));
        return row =>
        {
            if (name(row) is not string iri)
                return null;
            var made = record.Shape.New(iri);
            foreach (var (property, read) in fields)
                property.SetValue(made, read(row));
            return made;
        };
    }

    Func<Term?[], object?> Field(RecordBinding owner, FieldShape field, Type wanted)
    {
        var (subject, column) = (ColumnOf(owner.Variable), ColumnOf(owner.Use(field)));
        var mayBeNull = !wanted.IsValueType || Nullable.GetUnderlyingType(wanted) is not null;
        return row => row[subject] is { } record ? field.Read(record, row[column])
            : mayBeNull ? null
            : throw new GraphException(GraphFault.Format,
                $"cannot read {field.Name}: a reference of {row[0]} points to a missing record",
                $"cast it to {wanted.Name}? in the Select");
    }

    int ColumnOf(string variable)
    {
        if (!_columns.Contains(variable))
            _columns.Add(variable);
        return _columns.IndexOf(variable);
    }
}

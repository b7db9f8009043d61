using System.Linq.Expressions;

namespace QuilActors.Client.Linq;

/// <summary>A record in a query: the matched one, or one reached from it through references. Tracks which fields the
/// expressions use and generates their triple patterns.</summary>
sealed class RecordBinding
{
    readonly RecordBinding? _from;
    readonly Dictionary<FieldShape, RecordBinding> _followed = [];
    readonly HashSet<FieldShape> _used = [];
    bool _isNeeded;

    public RecordBinding(RecordShape shape) => (Shape, Variable, _isNeeded) = (shape, "?r", true);

    RecordBinding(RecordShape shape, RecordBinding from, string variable)
        => (Shape, _from, Variable) = (shape, from, variable);

    public RecordShape Shape { get; }

    public string Variable { get; }

    public bool IsMatched => _from is null;

    /// <summary>All patterns of this record and those it references, required patterns first.</summary>
    public IEnumerable<string> Patterns() => Needed().Concat(Optional());

    /// <summary>The record that an expression denotes, or null. <paramref name="self"/> denotes this one.</summary>
    public RecordBinding? RecordAt(Expression? expression, ParameterExpression self) => expression switch
    {
        _ when expression == self => this,
        UnaryExpression { NodeType: ExpressionType.Convert } cast when cast.Type == typeof(IRecord)
            => RecordAt(cast.Operand, self),
        MethodCallExpression { Method.Name: nameof(Ref<>.Follow) } call
            when FieldAt(call.Object, self) is ({ } owner, { IsReference: true } field) => owner.Follow(field),
        _ => null,
    };

    public (RecordBinding Owner, FieldShape Field)? FieldAt(Expression? expression, ParameterExpression self)
        => expression is MemberExpression member && RecordAt(member.Expression, self) is { } owner
            && owner.Shape.Fields.Find(one => one.Property.Name == member.Member.Name) is { } field
            ? (owner, field)
            : null;

    /// <returns>Its variable.</returns>
    public string Use(FieldShape field)
    {
        _used.Add(field);
        return $"{Variable}_{Shape.Fields.IndexOf(field)}";
    }

    /// <summary>Marks the record as required, so that the query plan may start with it.</summary>
    public void MarkRequired()
    {
        _isNeeded = true;
        _from?.MarkRequired();
    }

    RecordBinding Follow(FieldShape field)
        => _followed.TryGetValue(field, out var known) ? known : _followed[field] = new(
        RecordShape.Of(field.Held.GenericTypeArguments[0]), this, $"{Variable}r{Shape.Fields.IndexOf(field)}");

    IEnumerable<string> Needed() =>
    [
        $"{Variable} a {Shape.Class} .", .. Shape.Fields.Where(static field => field.IsRequired).Select(FieldPattern),
        .. _followed.Where(static next => next.Value._isNeeded).SelectMany(next => next.Value.Needed()
            .Prepend(ReferencePattern(next.Key))),
    ];

    IEnumerable<string> Optional() =>
    [
        .. Shape.Fields.Where(field => !field.IsRequired && _used.Contains(field))
            .Select(field => $"OPTIONAL {{ {FieldPattern(field)} }}"),
        .. _followed.SelectMany(next => next.Value._isNeeded ? next.Value.Optional()
            : [$"OPTIONAL {{ {ReferencePattern(next.Key)} {string.Join(' ', next.Value.Patterns())} }}"]),
    ];

    string FieldPattern(FieldShape field) => $"{Variable} {field.Iri} {Use(field)} .";

    string ReferencePattern(FieldShape field) => $"{Variable} {field.Iri} {_followed[field].Variable} .";
}

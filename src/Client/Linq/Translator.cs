using System.Collections;
using System.Linq.Expressions;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Hypergraph.Schemas;

namespace QuilActors.Client.Linq;

/// <summary>Translates a Where or OrderBy expression to SPARQL. Subexpressions that do not depend on the record become
/// constants. Null maps to a SPARQL error, which a filter treats as false; only negations and booleans used as values
/// need extra handling.</summary>
sealed class Translator(RecordBinding matched, LambdaExpression lambda)
{
    const string Null = "?null";

    ParameterExpression Self => lambda.Parameters[0];

    public string Condition()
    {
        NoteNeeds(lambda.Body);
        return Test(lambda.Body);
    }

    public string Key() => IsOrdered(lambda.Body.Type) ? Value(lambda.Body) : throw Unordered(lambda.Body);

    static bool IsOrdered(Type type) => RecordShape.Plain(type) is var plain && !FieldValues.IsWide(plain)
        && plain != typeof(byte[]);

    static NotSupportedException Refuse(Expression what, string why)
        => new($"{why}, in {GraphException.Excerpt($"{what}")}");

    static NotSupportedException Unknown(Expression what, string name)
        => Refuse(what, $"{name} cannot be translated to SPARQL; use it in Select, or on the result list");

    static NotSupportedException Unordered(Expression what)
        => Refuse(what, $"a {RecordShape.Plain(what.Type).Name} can only be compared by == and !=");

    static string Not(string test) => $"!COALESCE({test}, false)";

    /// <summary>SPARQL maps a few letters that .NET leaves alone, so Unicode noncharacters stand in for them.</summary>
    static string InvariantCase(string value, bool isUpper)
    {
        var kept = (isUpper ? "\u00DF\u0131\u017F" : "\u0130")
            .Zip("\uFDD0\uFDD1\uFDD2", static (letter, mark) => (Letter: letter, Mark: mark)).ToList();
        var marked = kept.Aggregate(value, static (text, one) => $"REPLACE({text}, '{one.Letter}', '{one.Mark}')");
        return kept.Aggregate(isUpper ? $"UCASE({marked})" : $"LCASE({marked})",
            static (text, one) => $"REPLACE({text}, '{one.Mark}', '{one.Letter}')");
    }

    static string IsNull(string value) => Not($"sameTerm({value}, {value})");

    // The interpreter is faster for a captured variable, but does not support spans.
    static object? Compute(Expression constant) => constant is ConstantExpression plain ? plain.Value
        : Expression.Lambda<Func<object?>>(Expression.Convert(constant, typeof(object)))
            .Compile(preferInterpretation: constant is MemberExpression { Expression: ConstantExpression })();

    static string Written(object? value, Expression where) => value is null ? Null
        : RecordShape.TermOf(value)?.ToString() ?? throw Unknown(where, $"a value of type {value.GetType().Name}");

    /// <summary>Whether the cast preserves every value.</summary>
    static bool IsHarmless(UnaryExpression cast)
    {
        var (from, to) = (RecordShape.Plain(cast.Operand.Type), RecordShape.Plain(cast.Type));
        if (from == to || (from.IsAssignableTo(typeof(IRecord)) && to.IsAssignableTo(typeof(IReference))))
            return true;
        if (!FieldValues.IsNumber(from) || !FieldValues.IsNumber(to) || FieldValues.IsWide(from))
            return false;
        var (narrow, wide) = (Type.GetTypeCode(from), Type.GetTypeCode(to));
        return !FieldValues.IsWhole(from) ? (narrow, wide) is (TypeCode.Single, TypeCode.Double)
            : !FieldValues.IsWhole(to) || (wide > narrow && (IsSigned(wide) || !IsSigned(narrow)));

        static bool IsSigned(TypeCode code)
            => code is TypeCode.SByte or TypeCode.Int16 or TypeCode.Int32 or TypeCode.Int64;
    }

    static Expression Uncast(Expression expression)
        => expression is UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast
            && IsHarmless(cast) ? Uncast(cast.Operand) : expression;

    bool IsConstant(Expression expression) => !new Search(Self).IsIn(expression);

    /// <summary>Marks a record as required if one of its fields must equal a non-null constant.</summary>
    void NoteNeeds(Expression condition)
    {
        if (condition is not BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.Equal } both)
            return;
        foreach (var (one, other) in ((Expression, Expression)[])[(both.Left, both.Right), (both.Right, both.Left)])
        {
            if (both.NodeType == ExpressionType.AndAlso)
                NoteNeeds(one);
            else if (matched.FieldAt(Uncast(one), Self) is var (owner, _) && IsConstant(other) && Value(other) != Null)
                owner.MarkRequired();
        }
    }

    /// <summary>A SPARQL expression that is true when the C# one is, and otherwise false or an error.</summary>
    string Test(Expression test) => IsConstant(test) ? Value(test) : test switch
    {
        // Short-circuit as C# does: the right side of name == null || .. might throw.
        BinaryExpression { NodeType: ExpressionType.AndAlso or ExpressionType.OrElse } both when IsConstant(both.Left)
            => Compute(both.Left) is true == (both.NodeType == ExpressionType.OrElse)
                ? both.NodeType == ExpressionType.OrElse ? "true" : "false"
                : Test(both.Right),
        BinaryExpression { NodeType: ExpressionType.AndAlso } both => $"({Test(both.Left)} && {Test(both.Right)})",
        BinaryExpression { NodeType: ExpressionType.OrElse } both => $"({Test(both.Left)} || {Test(both.Right)})",
        BinaryExpression { NodeType: ExpressionType.Equal } both => Equal(both.Left, both.Right),
        BinaryExpression { NodeType: ExpressionType.NotEqual } both => Not(Equal(both.Left, both.Right)),
        BinaryExpression { NodeType: ExpressionType.LessThan } both => Compare(both, "<"),
        BinaryExpression { NodeType: ExpressionType.LessThanOrEqual } both => Compare(both, "<="),
        BinaryExpression { NodeType: ExpressionType.GreaterThan } both => Compare(both, ">"),
        BinaryExpression { NodeType: ExpressionType.GreaterThanOrEqual } both => Compare(both, ">="),
        UnaryExpression { NodeType: ExpressionType.Not } not => Not(Test(not.Operand)),
        MemberExpression { Member.Name: "HasValue", Expression: { } of } when RecordShape.Plain(of.Type) != of.Type
            => Not(IsNull(Value(of))),
        MethodCallExpression call => Test(call),
        _ => Plain(test),
    };

    string Test(MethodCallExpression call)
    {
        var (name, given) = (call.Method.Name, call.Arguments);
        if (call.Method.DeclaringType != typeof(string))
            return name == "Contains" && Among(call) is { } among ? among : Plain(call);
        if (name == nameof(string.IsNullOrEmpty))
            return Not($"{Value(given[0])} != \"\"");
        if (call.Object is null || name is not ("StartsWith" or "EndsWith" or "Contains" or "Equals"))
            return Plain(call);
        if (given.Count > 1 && !(given.Count == 2 && IsConstant(given[1])
            && Compute(given[1]) is StringComparison.Ordinal))
            throw Refuse(call, $"String.{name} can only be ordinal; compare ToLowerInvariant() of both");
        var part = given[0].Type == typeof(char) && IsConstant(given[0])
            ? Written($"{Compute(given[0])}", call)
            : Value(given[0]);
        return name == "Equals" ? Equal(call.Object, given[0])
            : $"{name switch { "StartsWith" => "STRSTARTS", "EndsWith" => "STRENDS", _ => "CONTAINS" }}"
                + $"({Value(call.Object)}, {part})";
    }

    /// <summary>Translates Contains on a captured collection to IN. For an array, C# calls the span overload.</summary>
    string? Among(MethodCallExpression call)
    {
        Expression[] all = [.. call.Arguments.Prepend(call.Object).OfType<Expression>()];
        if (all is not ([_, _] or [_, _, ConstantExpression { Value: null }]))
            return null;
        var (list, sought) = (all[0] is MethodCallExpression { Method.Name: "op_Implicit", Arguments: [var array] }
            ? array : all[0], all[1]);
        if (!IsConstant(list) || Compute(list) is not IEnumerable items || items is IDictionary
            || !IsOrdered(sought.Type))
            return null;
        if (items is HashSet<string> { Comparer: var comparer } && comparer != EqualityComparer<string>.Default
            && comparer != StringComparer.Ordinal)
            throw Unknown(call, "a set with a custom comparer");
        string[] terms = [.. items.Cast<object?>().Select(item => Written(item, call)).Distinct()];
        var value = Value(sought);
        return $"({value} IN ({string.Join(", ", terms.Where(static term => term != Null))})"
            + (terms.Contains(Null) ? $" || {IsNull(value)})" : ")");
    }

    string Equal(Expression left, Expression right)
    {
        if (IsConstant(left))
            (left, right) = (right, left);
        // Comparing as an IRI allows an index lookup.
        if (IsConstant(right) && Named(left) is { } record && Compute(right) is string iri && Iris.IsValid(iri))
            return $"({record} = {RecordShape.IriOf(iri)})";
        var (one, other) = (Value(left), Value(right));
        if (other == Null)
            return IsNull(one);
        var equal = IsOrdered(left.Type) ? $"({one} = {other})" : $"sameTerm({one}, {other})";
        return IsConstant(right) ? equal : $"({equal} || ({IsNull(one)} && {IsNull(other)}))";
    }

    string Compare(BinaryExpression both, string sign)
        => IsOrdered(both.Left.Type) ? $"({Value(both.Left)} {sign} {Value(both.Right)})" : throw Unordered(both.Left);

    string Value(Expression value) => IsConstant(value) ? Written(Compute(value), value)
        : value.Type == typeof(bool) && matched.FieldAt(value, Self) is null ? $"COALESCE({Test(value)}, false)"
        : Plain(value);

    /// <summary>For <c>x.Iri</c>, the SPARQL expression of the record or reference x; otherwise null.</summary>
    string? Named(Expression value) => value is MemberExpression { Member.Name: "Iri", Expression: { } of }
        && (of.Type.IsAssignableTo(typeof(IRecord)) || of.Type.IsAssignableTo(typeof(IReference))) ? Value(of) : null;

    string Plain(Expression value)
    {
        if (matched.RecordAt(value, Self) is { } record)
            return record.Variable;
        if (matched.FieldAt(value, Self) is var (owner, field))
        {
            var variable = owner.Use(field);
            return field.Default is null ? variable
                : owner.IsMatched ? $"COALESCE({variable}, {field.Default})"
                : $"IF(BOUND({owner.Variable}), COALESCE({variable}, {field.Default}), {Null})";
        }
        return value switch
        {
            _ when Named(value) is { } named => $"STR({named})",
            MemberExpression { Member.Name: "Value", Expression: { } of } when RecordShape.Plain(of.Type) != of.Type
                => Value(of),
            MemberExpression { Member.Name: "Length", Expression: { } of } when of.Type == typeof(string)
                => $"STRLEN({Value(of)})",
            MemberExpression { Member.Name: "Year" or "Month" or "Day", Expression: { } of } part
                when of.Type == typeof(DateOnly) => $"{part.Member.Name.ToUpperInvariant()}({Value(of)})",
            MemberExpression { Member: var used } => throw Unknown(value, $"{used.DeclaringType?.Name}.{used.Name}"),
            MethodCallExpression { Method.Name: "ToLowerInvariant" or "ToUpperInvariant", Object: { } of } call
                => InvariantCase(Value(of), isUpper: call.Method.Name == "ToUpperInvariant"),
            MethodCallExpression call => throw Unknown(value, $"{call.Method.DeclaringType?.Name}.{call.Method.Name}"),
            UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast
                => IsHarmless(cast) ? Value(cast.Operand)
                    : throw Unknown(value, $"a cast to {RecordShape.Plain(cast.Type).Name}"),
            BinaryExpression { NodeType: ExpressionType.Coalesce, Conversion: null } both
                => $"COALESCE({Value(both.Left)}, {Value(both.Right)})",
            ConditionalExpression choice
                => $"IF({Value(choice.Test)}, {Value(choice.IfTrue)}, {Value(choice.IfFalse)})",
            _ => Arithmetic(value),
        };
    }

    string Arithmetic(Expression value)
    {
        var type = RecordShape.Plain(value.Type);
        var sign = !FieldValues.IsNumber(type) || FieldValues.IsWide(type) ? null : value.NodeType switch
        {
            ExpressionType.Add or ExpressionType.AddChecked => "+",
            ExpressionType.Subtract or ExpressionType.SubtractChecked => "-",
            ExpressionType.Negate or ExpressionType.NegateChecked => "-",
            ExpressionType.Multiply or ExpressionType.MultiplyChecked => "*",
            // SPARQL does not truncate integer division.
            ExpressionType.Divide when !FieldValues.IsWhole(type) => "/",
            _ => null,
        };
        return sign is null ? throw Unknown(value, $"{value.NodeType} of {type.Name}")
            : value is BinaryExpression both ? $"({Value(both.Left)} {sign} {Value(both.Right)})"
            : $"(0 - {Value(((UnaryExpression)value).Operand)})";
    }

    sealed class Search(ParameterExpression sought) : ExpressionVisitor
    {
        bool _isFound;

        public bool IsIn(Expression expression)
        {
            Visit(expression);
            return _isFound;
        }

        public override Expression? Visit(Expression? node) => (_isFound |= node == sought) ? node : base.Visit(node);
    }
}

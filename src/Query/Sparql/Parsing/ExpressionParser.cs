using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses expressions, with one method for each level of precedence.</summary>
/// <param name="aggregates">Collects the aggregates; null where none are allowed.</param>
sealed class ExpressionParser(SparqlReader input, PatternParser patterns, List<Aggregate>? aggregates = null)
{
    /// <summary>Whether a bracketed expression or a function call follows.</summary>
    public bool AtConstraint => input.AtIri || input.Next.IsAny("(", "NOT", "EXISTS") || AtAggregate || AtFunction;

    bool AtAggregate => input.Next.IsAny("COUNT", "SUM", "MIN", "MAX", "AVG", "SAMPLE", "GROUP_CONCAT");

    bool AtFunction
        => input.Next.Kind == TokenKind.Word && !input.Next.Is("IN") && Functions.Find(input.Next.Text) is not null;

    public Expression Parse() => Chain("||", () => Chain("&&", Relation));

    public Expression Constraint() => input.AtIri ? Apply(Functions.Named(input.ReadIri().Text))
        : AtConstraint ? Primary()
        : throw input.Expected("an expression in brackets or a function call");

    public Expression VariableOrConstraint() => input.Next.Kind == TokenKind.Variable ? Operand() : Constraint();

    public Expression Bracketed()
    {
        input.Expect("(");
        var inner = Parse();
        input.Expect(")");
        return inner;
    }

    /// <summary>Parses <c>(expression AS ?variable)</c>.</summary>
    public BindPattern Assignment()
    {
        input.Expect("(");
        var value = Parse();
        input.Expect("AS");
        var variable = input.ReadVariable();
        input.Expect(")");
        return new BindPattern(value, variable);
    }

    static Call Operator(string name, params Expression[] operands) => new(Functions.Find(name)!, operands);

    Expression Chain(string sign, Func<Expression> operand)
    {
        List<Expression> operands = [operand()];
        while (input.AcceptOperator(sign))
            operands.Add(operand());
        return operands is [var only] ? only : Operator(sign, [.. operands]);
    }

    Expression Relation()
    {
        var left = Sum();
        if (input.Next.IsAny("=", "!=", "<", "<=", ">", ">="))
            return Operator(input.Take().Text, left, Sum());
        if (!input.Next.IsAny("IN", "NOT"))
            return left;
        var name = input.Accept("NOT") ? "NOT IN" : "IN";
        input.Expect("IN");
        return Operator(name, [left, .. ArgumentList(allowsDistinct: false)]);
    }

    Expression Sum()
    {
        var sum = Product();
        // In "?a -1" the sign is part of the number.
        while (input.Next.IsAny("+", "-") || input.Next is { IsNumber: true, Text: ['+' or '-', ..] })
        {
            input.CountOperator();
            sum = Operator(input.Next.IsNumber ? "+" : input.Take().Text, sum, Product());
        }
        return sum;
    }

    Expression Product()
    {
        var product = Unary();
        while (input.Next.IsAny("*", "/"))
        {
            input.CountOperator();
            product = Operator(input.Take().Text, product, Unary());
        }
        return product;
    }

    Expression Unary() => input.AcceptOperator("!") ? Operator("!", Unary())
        : input.AcceptOperator("-") ? new Call(Functions.Minus, [Unary()])
        : input.AcceptOperator("+") ? new Call(Functions.Plus, [Unary()])
        : Primary();

    Expression Primary()
    {
        if (input.Next.Is("("))
            return Bracketed();
        if (input.Next.IsAny("NOT", "EXISTS"))
            return Existence();
        if (AtAggregate)
            return Aggregation();
        if (input.Accept("BOUND"))
            return Bound();
        if (AtFunction)
            return Apply(Functions.Find(input.Take().Text)!);
        var operand = Operand();
        return operand is Constant { Term.Kind: TermKind.Iri } name && input.Next.Is("(")
            ? Apply(Functions.Named(name.Term.Text))
            : operand;
    }

    Expression Operand()
        => input.AtVariable ? new VariableUse(input.ReadVariable()) : new Constant(input.ReadTerm("an expression"));

    Exists Existence()
    {
        var mustExist = !input.Accept("NOT");
        input.Expect("EXISTS");
        return new Exists(patterns.Group(), mustExist);
    }

    Call Bound()
    {
        input.Expect("(");
        var variable = input.Next.Kind == TokenKind.Variable ? Operand() : throw input.Expected("a variable");
        input.Expect(")");
        return Operator("BOUND", variable);
    }

    Call Apply(Function function)
    {
        var (start, min, max) = (input.Next, function.ArgumentsMin, function.ArgumentsMax);
        var given = ArgumentList(allowsDistinct: function.Name.Contains(':', StringComparison.Ordinal));
        if (given.Count >= min && given.Count <= max)
            return new Call(function, given);
        var allowed = min == max ? $"{min}" : $"{min} or {max}";
        throw start.Fault($"the number of arguments of {function.Name} must be {allowed}, not {given.Count}");
    }

    List<Expression> ArgumentList(bool allowsDistinct)
    {
        var given = new List<Expression>();
        input.Expect("(");
        if (allowsDistinct)
            input.Accept("DISTINCT");
        for (var more = !input.Next.Is(")"); more; more = input.Accept(","))
            given.Add(Parse());
        input.Expect(")");
        return given;
    }

    VariableUse Aggregation()
    {
        var start = input.Take();
        var name = start.Text.ToUpperInvariant();
        if (aggregates is null)
            throw start.Fault($"{name} is not allowed here", "use aggregates in SELECT, HAVING or ORDER BY, unnested");
        input.Expect("(");
        var isDistinct = input.Accept("DISTINCT");
        var value = start.Is("COUNT") && input.Accept("*") ? null : new ExpressionParser(input, patterns).Parse();
        var separator = start.Is("GROUP_CONCAT") && input.Accept(";") ? Separator() : " ";
        input.Expect(")");
        aggregates.Add(new Aggregate(name, value, isDistinct, separator, input.Slots.Unnamed()));
        return new VariableUse(aggregates[^1].Variable);
    }

    string Separator()
    {
        input.Expect("SEPARATOR");
        input.Expect("=");
        return input.Next.IsString || input.Parameter is { IsText: true }
            ? input.ReadTerm("a string").Text
            : throw input.Expected("a string");
    }
}

using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Query.Sparql.Evaluation;

/// <param name="Mentioned">The variables that it reads.</param>
abstract record Expression(Variables Mentioned);

sealed record Constant(Term Term) : Expression(default(Variables));

sealed record VariableUse(int Variable) : Expression(Variables.Of(Variable));

sealed record Exists(GroupPattern Group, bool MustExist) : Expression(Group.Mentioned);

/// <summary>A function or an operator.</summary>
sealed record Call(Function Function, IReadOnlyList<Expression> Arguments)
    : Expression(Variables.Of(Arguments, static argument => argument.Mentioned));

/// <summary>An aggregate such as COUNT or SUM. Expressions refer to its result through its variable.</summary>
/// <param name="Name">In capitals.</param>
/// <param name="Value">Null for <c>*</c>.</param>
sealed record Aggregate(string Name, Expression? Value, bool IsDistinct, string Separator, int Variable);

using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Storage.Rdf;
using VDS.RDF;
using VDS.RDF.Nodes;
using VDS.RDF.Query;
using VDS.RDF.Query.Algebra;
using VDS.RDF.Query.Expressions;
using VDS.RDF.Query.Expressions.Primary;

namespace QuilActors.Storage.Sparql.Values;

/// <summary>Applies one dotNetRdf function or operator to evaluated arguments. The library never gets a whole
/// expression, because it checks no budget and would treat an aborted query as an error in one row.</summary>
sealed class LibraryCall(ISparqlExpression call)
{
    static readonly ISparqlExpressionProcessor<IValuedNode, SparqlEvaluationContext?, int> Evaluator = Probe.Catch();

    /// <summary>Null is SPARQL's error.</summary>
    public IValuedNode? Apply(params IValuedNode[] values)
    {
        try
        {
            return call.Transform(new Constants(values)).Accept(Evaluator, null, 0);
        }
        catch (Exception fault) when (fault is RdfException or ArithmeticException or FormatException
            or ArgumentException or InvalidCastException)
        {
            return null;
        }
    }

    /// <summary>Also restores the first argument's language tag, which the library drops from langString
    /// results.</summary>
    public Term? Apply(Term[] terms) => Apply(Array.ConvertAll(terms, Nodes.ValueOf)) switch
    {
        null or ILiteralNode { Value: null } => null,
        BooleanNode truth => Term.Of(truth.AsBoolean()),
        ILiteralNode { Language: "", DataType.OriginalString: RdfNames.LangString } text
            => Term.Tagged(text.Value, terms[0].Language),
        ILiteralNode { Language: not "" } text when !LanguageTag.IsValid(text.Language) => null,
        var value => Nodes.TermOf(value),
    };

    /// <summary>Replaces the arguments with constants.</summary>
    sealed class Constants(IValuedNode[] values) : IExpressionTransformer
    {
        int _taken;

        public ISparqlExpression Transform(ISparqlExpression expr)
            => new ConstantTerm(
                _taken < values.Length ? values[_taken++] : throw new RdfQueryException("an argument is missing"));
    }

    /// <summary>Captures the library's expression evaluator, which has no public constructor but is passed to each
    /// expression.</summary>
    sealed class Probe() : ConstantTerm(new BooleanNode(true)), ISparqlExpression
    {
        object? _evaluator;

        public static ISparqlExpressionProcessor<IValuedNode, SparqlEvaluationContext?, int> Catch()
        {
            var probe = new Probe();
            using var nothing = new TripleStore();
            using var processor = new LeviathanQueryProcessor(nothing);
            processor.ProcessExtend(new Extend(new Bgp(), probe, "probe"), null);
            return (ISparqlExpressionProcessor<IValuedNode, SparqlEvaluationContext?, int>)probe._evaluator!;
        }

        TResult ISparqlExpression.Accept<TResult, TContext, TBinding>(
            ISparqlExpressionProcessor<TResult, TContext, TBinding> processor, TContext context, TBinding binding)
        {
            _evaluator = processor;
            return Accept(processor, context, binding);
        }
    }
}

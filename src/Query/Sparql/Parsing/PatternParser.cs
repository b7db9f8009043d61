using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Query.Rdf;
using QuilActors.Query.Sparql.Evaluation;

namespace QuilActors.Query.Sparql.Parsing;

/// <summary>Parses the graph patterns of one query or one update operation.</summary>
sealed class PatternParser(SparqlReader input)
{
    const int ValuesRowsMax = 100_000;

    /// <summary>For each blank node label, the number of the basic graph pattern that uses it.</summary>
    readonly Dictionary<string, int> _labels = [];
    int _blocks;

    bool AtPart => input.Next.IsAny("{", "OPTIONAL", "MINUS", "GRAPH", "SERVICE", "BIND", "VALUES", "SELECT");

    public GroupPattern Group()
    {
        input.Expect("{");
        var group = input.AcceptOperator("SELECT") ? new GroupPattern([Subquery()], []) : Body();
        input.Expect("}");
        return group;
    }

    public GroupPattern WhereClause()
    {
        input.Accept("WHERE");
        return Group();
    }

    /// <summary>Parses what follows the keyword VALUES.</summary>
    public ValuesPattern InlineData()
    {
        var (start, isList, rows) = (input.Next, input.Next.Is("("), new List<Term?[]>());
        var columns = Items(isList, input.ReadVariable);
        if (columns.Distinct().Count() < columns.Length)
            throw start.Fault("VALUES names a variable twice");
        input.Expect("{");
        while (!input.Accept("}"))
        {
            if (rows.Count == ValuesRowsMax)
                throw GraphException.Over("values", $"{ValuesRowsMax} rows", "store them in a graph, and join that");
            start = input.Next;
            rows.Add(Items<Term?>(isList, () => input.Accept("UNDEF") ? null : input.ReadTerm("a value or UNDEF")));
            if (rows[^1].Length != columns.Length)
                throw start.Fault($"this row's length is {rows[^1].Length}, not {columns.Length}", "fill with UNDEF");
        }
        return new ValuesPattern(columns, rows);
    }

    public void RequireNew(int variable, Variables known, Token at)
    {
        if (known.Has(variable))
            throw at.Fault($"AS needs a new variable, not {input.Slots.Names[variable]}");
    }

    T[] Items<T>(bool isList, Func<T> read)
    {
        if (!isList)
            return [read()];
        var items = new List<T>();
        input.Expect("(");
        while (!input.Accept(")"))
            items.Add(read());
        return [.. items];
    }

    SelectPattern Subquery()
    {
        var select = new SelectParser(input, this);
        select.Projection();
        return select.Finish(WhereClause());
    }

    GroupPattern Body()
    {
        var (parts, filters) = (new List<Pattern>(), new List<Expression>());
        var (known, block) = (default(Variables), ++_blocks);
        var triples = new TripleParser(input, token => Blank(token, block), Add) { AllowsPaths = true };
        for (; !input.Next.Is("}"); input.Accept("."))
        {
            if (input.AcceptOperator("FILTER"))
            {
                filters.Add(new ExpressionParser(input, this).Constraint());
            }
            else if (AtPart)
            {
                Add(Part(known));
                block = ++_blocks;
            }
            else
            {
                triples.Triples();
                if (!AtPart && !input.Next.IsAny(".", "}", "FILTER"))
                    throw input.Expected("'.' or '}'");
            }
        }
        return new GroupPattern(parts, filters);

        void Add(Pattern part)
        {
            input.CountPattern();
            parts.Add(part);
            known |= part.InScope;
        }
    }

    Pattern Part(Variables known)
    {
        if (input.Next.Is("{"))
            return GroupOrUnion();
        var keyword = input.Take();
        return keyword.Text.ToUpperInvariant() switch
        {
            "OPTIONAL" => new OptionalPattern(Group()),
            "MINUS" => new MinusPattern(Group()),
            "GRAPH" => new GraphPattern(TripleParser.VariableOrIri(input), Group()),
            "SERVICE" => Service(),
            "BIND" => Bind(known, keyword),
            "VALUES" => InlineData(),
            _ => throw keyword.Fault("a subquery must be in { }"),
        };
    }

    Pattern GroupOrUnion()
    {
        List<GroupPattern> branches = [Group()];
        while (input.Accept("UNION"))
        {
            input.CountPattern();
            branches.Add(Group());
        }
        return branches is [var only] ? only : new UnionPattern(branches);
    }

    ServicePattern Service()
    {
        var isSilent = input.Accept("SILENT");
        _ = TripleParser.VariableOrIri(input);
        return new ServicePattern(isSilent, Group());
    }

    BindPattern Bind(Variables known, Token at)
    {
        var bind = new ExpressionParser(input, this).Assignment();
        RequireNew(bind.Variable, known, at);
        return bind;
    }

    TermOrVariable Blank(Token token, int block)
    {
        if (token.Kind != TokenKind.Blank)
            return new TermOrVariable(null, input.Slots.Unnamed());
        return _labels.TryAdd(token.Text, block) || _labels[token.Text] == block
            ? new TermOrVariable(null, input.Slots.Blank(token.Text))
            : throw token.Fault($"_:{GraphException.Excerpt(token.Text)} is used in two patterns", "use a variable");
    }
}

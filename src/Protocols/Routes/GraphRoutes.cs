using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Lookups;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for SPARQL and the graph store protocol.</summary>
static class GraphRoutes
{
    public static readonly RouteParameter Query = new("query", "The query text.")
    { IsPrivate = true };

    public static readonly RouteParameter DefaultGraphUri = new(
        "default-graph-uri", "The graphs that form a query's default graph.")
    { IsRepeated = true };

    public static readonly RouteParameter NamedGraphUri = new("named-graph-uri", "A query's named graphs.")
    { IsRepeated = true };

    public static readonly RouteParameter Format = new(
        "format", "The response format, such as `json` or `nq`. It overrides the Accept header.");

    public static readonly RouteParameter BaseIri = new("base", "The base for relative IRIs.");
    public static readonly RouteParameter Timeout = new("timeout", "A time limit in seconds.") { IsDecimal = true };

    public static readonly RouteParameter Explain = new(
        "explain", "Returns the plan as text; `analyze` also runs the query.")
    { Values = ["true", "analyze", "false"] };

    public static readonly RouteParameter UsingGraphUri = new(
        "using-graph-uri", "The graphs that form an update's default graph.")
    { IsRepeated = true };

    public static readonly RouteParameter UsingNamedGraphUri = new("using-named-graph-uri", "An update's named graphs.")
    { IsRepeated = true };

    public static readonly FlagParameter Atomic = new(
        "atomic", "Refuses an update that cannot run as one transaction.");

    public static readonly RouteParameter Graph = new("graph", "A graph's IRI.");
    public static readonly RouteParameter DefaultGraph = new("default", "If present, selects the default graph.");

    public static readonly RouteParameter Document = new("document",
        "16 to 64 letters and digits. N-Triples or N-Quads requests with the same value share blank node labels.");

    public static readonly RouteParameter Replace = new(
        "replace", "First deletes the statements about the body's subjects.")
    { Values = ["subjects"] };

    public static readonly RouteParameter LookupGraph = new(
        "graph", "The graph's IRI. Default: the caller's default graph.");

    public static readonly RouteParameter Store = new(
        "store", "The class of a key-value store, such as `urn:data:kv`. Default: all subjects.");

    static readonly RouteBody[] Rdf = [.. RdfFormat.OfTriples.Select(static one => one.MediaTypes[0])];

    static readonly RouteBody[] Results =
        [.. RdfFormat.OfRows.Select(static one => one.MediaTypes[0]).Distinct(), .. Rdf, "text/plain"];

    public static readonly AdminRoute GetQuery = new("GET sparql", "Run a SPARQL query")
    {
        Right = AdminRight.AccessKey,
        Parameters = [Query, DefaultGraphUri, NamedGraphUri, Format, BaseIri, Timeout, Explain],
        Produces = Results,
        Remark = "Without any parameter, it returns the service description.",
    };

    public static readonly AdminRoute<StoredView> PostQuery = new(
        "POST sparql", "Run a SPARQL query or update", GraphJson.Default)
    {
        Commands = "quil hg query, explain",
        Right = AdminRight.AccessKey,
        Parameters = [DefaultGraphUri, NamedGraphUri, Format, BaseIri, Timeout, Explain, UsingGraphUri,
            UsingNamedGraphUri, Atomic],
        Accepts = ["application/sparql-query", "application/sparql-update", "application/x-www-form-urlencoded"],
        Produces = Results,
        Remark = "A form has the field `query` or `update`.",
        IsDataAccess = true,
    };

    public static readonly AdminRoute<StoredView> Update = new(
        "POST sparql/update", "Run a SPARQL update", GraphJson.Default)
    {
        Commands = "quil hg update",
        Right = AdminRight.AccessKey,
        Parameters = [UsingGraphUri, UsingNamedGraphUri, Atomic, BaseIri, Timeout],
        Accepts = ["application/sparql-update", "application/x-www-form-urlencoded"],
        IsLongRunning = true,
        Remark = "A form has the field `update`.",
        IsDataAccess = true,
    };

    public static readonly AdminRoute Export = new("GET graphs", "Export one graph, or all if none is selected")
    {
        Commands = "quil hg dump",
        Right = AdminRight.AccessKey,
        Parameters = [Graph, DefaultGraph, Timeout, Format],
        Produces = Rdf,
    };

    public static readonly AdminRoute Exists = new("HEAD graphs", "Check that a graph exists")
    { Right = AdminRight.AccessKey, Parameters = [Graph, DefaultGraph, Timeout, Format] };

    public static readonly AdminRoute<StoredView> Add = new("POST graphs", "Add statements", GraphJson.Default)
    {
        Commands = "quil hg load",
        Right = AdminRight.AccessKey,
        Parameters = [Graph, DefaultGraph, Timeout, BaseIri, Document, Replace],
        Accepts = Rdf,
        Statuses = [200, 201],
        IsLongRunning = true,
        IsDataAccess = true,
    };

    public static readonly AdminRoute<StoredView> Put = new(
        "PUT graphs", "Replace the selected graph", GraphJson.Default)
    {
        Right = AdminRight.AccessKey,
        Parameters = [Graph, DefaultGraph, Timeout, BaseIri, Document],
        Accepts = Rdf,
        Statuses = [200, 201],
        IsDataAccess = true,
    };

    public static readonly AdminRoute<StoredView> Delete = new(
        "DELETE graphs", "Delete the selected graph", GraphJson.Default)
    { Right = AdminRight.AccessKey, Parameters = [Graph, DefaultGraph, Timeout], IsDataAccess = true };

    public static readonly AdminRoute Exchange = new(
        "POST graphs/oblivious", "Exchange one message of an oblivious read")
    {
        Commands = "quil hg kv get --oblivious",
        Right = AdminRight.AccessKey,
        Parameters = [LookupGraph, Store],
        Accepts = ["application/octet-stream"],
        Produces = ["application/octet-stream"],
        IsDataAccess = true,
    };

    public static AdminRoute ExchangeIn(LookupScope scope)
        => Exchange.With(LookupGraph, scope.Graph.Text).With(Store, scope.Store?.Text);
}

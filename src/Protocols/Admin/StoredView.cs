using System.Text.Json.Serialization;
using QuilActors.Protocols.Hypergraph.Rdf;

namespace QuilActors.Protocols.Admin;

/// <summary>The number of statements that an update inserted and deleted, including no-op writes.</summary>
sealed record StoredView(long Inserted, long Deleted);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredView))]
sealed partial class GraphJson : JsonSerializerContext;

/// <summary>Maps query and update errors to HTTP statuses and error codes, for nodes and local runs.</summary>
static class GraphErrors
{
    /// <summary>Codes in addition to <see cref="AdminErrors"/>; the command line exits with 1 for both.</summary>
    public const string Syntax = "syntax", Budget = "budget";

    public static (int Status, string Code) Of(GraphException refused) => refused.Fault switch
    {
        GraphFault.Syntax => (400, Syntax),
        GraphFault.Denied => (403, AdminErrors.Denied),
        GraphFault.NoGraph => (404, AdminErrors.NotFound),
        GraphFault.Format => (406, AdminErrors.BadRequest),
        GraphFault.GraphExists => (409, AdminErrors.Conflict),
        GraphFault.TooLarge => (413, Budget),
        GraphFault.Unavailable => (503, AdminErrors.Unavailable),
        GraphFault.Time => (504, AdminErrors.Timeout),
        GraphFault.Budget => (507, Budget),
        GraphFault.DiskFull => (507, AdminErrors.Unavailable),
        _ => throw new System.Diagnostics.UnreachableException(),
    };
}

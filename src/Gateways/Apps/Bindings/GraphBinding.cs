using System.Text;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Query.Sparql;
using QuilActors.Query.Sparql.Requests;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Apps;

/// <summary>Runs a guest's SPARQL on a dataset that consists of the binding's graph alone.</summary>
sealed class GraphBinding(GraphDatabase graphs)
{
    public const string QueryOp = "graph.query", UpdateOp = "graph.update";

    public async Task<GuestMessage> CallAsync(HostCall call, CancellationToken cancel)
    {
        var rights = RightsOf(call);
        var values = GraphValues.Read(call.Head.Object("values"));
        try
        {
            var text = SavedText.Read(new MemoryStream(call.Body.ToArray()));
            using var share = await graphs.Shares.EnterAsync(call.App.User.UserId, cancel);
            using var turn = await graphs.EnterAsync(_ => Task.FromResult(rights), cancel);
            var request = turn.Request();
            if (call.Op is not (QueryOp or UpdateOp))
                return await new KeyValueCall(call, request, turn).RunAsync();
            request.Parameters = values;
            return await (call.Op == UpdateOp ? UpdateAsync(text, request, turn) : QueryAsync(text, request, turn));
        }
        catch (GraphException failed)
        {
            throw new Refusal(CodeOf(failed.Fault), failed.Message + (failed.Hint is "" ? "" : $"; {failed.Hint}"));
        }
    }

    static GraphRights RightsOf(HostCall call)
    {
        var binding = BindingRules.IsReadOnly(call.Op)
            ? call.Binding(BindingKind.Graph) : call.WritableBinding(BindingKind.Graph);
        var user = call.App.User;
        var graph = BindingTargets.GraphIri(binding.Target) is { } iri
            ? Term.Iri(iri) : GraphRights.GraphOf(user.UserId);
        var rights = new GraphRights(user, graph);
        // An unreadable graph would otherwise appear empty.
        return rights.MayRead(graph) ? rights : throw new Refusal(
            Refusal.Denied, Policy.Denial(user.User, GraphRights.Read, GraphRights.ArnFront + graph.Text));
    }

    static async Task<GuestMessage> QueryAsync(string text, SparqlRequest request, QueryContext turn)
    {
        var query = await turn.ComputeAsync(() => new ParsedQuery(text, request));
        var format = query.Form is QueryForm.Select or QueryForm.Ask ? RdfFormat.Json : RdfFormat.NTriples;
        return await turn.ReadAsync(source =>
        {
            var result = new ResultBuffer();
            using (var output = new StreamWriter(result, new UTF8Encoding(false), leaveOpen: true))
                query.Write(source, format, output);
            return GuestMessage.Of([], result.GetBuffer().AsSpan(0, (int)result.Length));
        });
    }

    static async Task<GuestMessage> UpdateAsync(string text, SparqlRequest request, QueryContext turn)
    {
        var update = await turn.ComputeAsync(() => new Update(text, request));
        await turn.ChangeAsync(update.Run, update.Reads);
        return GuestMessage.Of([]);
    }

    static string CodeOf(GraphFault fault) => fault switch
    {
        GraphFault.Syntax => "MalformedQuery",
        GraphFault.Denied => Refusal.Denied,
        GraphFault.Unavailable => Refusal.Unavailable,
        GraphFault.TooLarge => IAppObjects.TooLarge,
        GraphFault.Time => nameof(CallOutcome.TimedOut),
        GraphFault.Budget => Refusal.OverLimit,
        GraphFault.DiskFull => Refusal.DiskFull,
        _ => Refusal.Invalid,
    };

    sealed class ResultBuffer : MemoryStream
    {
        public override void Write(byte[] buffer, int offset, int count)
        {
            if (Length + count > AppLimits.MessageBytesMax)
            {
                throw GraphException.Over("result", $"{AppLimits.MessageBytesMax} bytes",
                    "ask in pages with LIMIT and OFFSET", GraphFault.TooLarge);
            }
            base.Write(buffer, offset, count);
        }
    }
}

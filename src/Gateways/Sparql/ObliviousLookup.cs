using QuilActors.Gateways.Http;
using QuilActors.Protocols.Lookups;
using QuilActors.Storage.Graphs;

namespace QuilActors.Gateways.Sparql;

/// <summary>Carries the binary messages of oblivious lookups in a graph.</summary>
static class ObliviousLookup
{
    public static async Task<RequestDelegate> ExchangeAsync(HttpContext http, GraphDatabase graphs, QueryContext turn)
    {
        var call = new SparqlCall(http);
        var scope = LookupScope.Parse(call[GraphRoutes.LookupGraph], call[GraphRoutes.Store]);
        if (call.MediaType != PageRequest.MediaType)
            throw call.WrongMediaType(PageRequest.MediaType);
        using var body = await call.ReadBodyAsync(PageRequest.BytesMax)
            ?? throw AdminException.BadRequest($"the body has more than {PageRequest.BytesMax} bytes");
        var user = http.Features.Get<IGraphUser>()?.UserId ?? "";
        var reply = await graphs.Lookups.AnswerAsync(turn, user, scope, body.ToArray(), http.RequestAborted);
        return context => SendAsync(context, reply);
    }

    static async Task SendAsync(HttpContext http, byte[] reply)
    {
        http.Response.ContentType = PageRequest.MediaType;
        http.Response.ContentLength = reply.Length;
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.Body.WriteAsync(reply, http.RequestAborted);
    }
}

using Akka.Actor;
using QuilActors.Actors.Oblivious;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Os.Oblivious;

namespace QuilActors.Gateways.Admin;

/// <summary>Admin routes that look up atoms by address and relay opaque oblivious-lookup messages.</summary>
sealed class LookupEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>Twice the query of the widest table that a node builds.</summary>
    const int RequestBytesMax = 96 << 10;

    /// <summary>The first question waits until all atoms have been read once.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public string Name => "lookup";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil hg get", "hypergraph/atom", FindAsync),
        new("quil hg get --oblivious, quil hg member", HttpMethods.Post, "hypergraph/oblivious", ExchangeAsync),
    ];

    async Task FindAsync(HttpContext http)
    {
        var address = AddressDigits.Parse(http.Request.Query["address"].ToString())
            ?? throw AdminException.BadRequest("address must be the first 16 to 64 hex digits of an address");
        await AdminReply.JsonAsync(
            http, await AskAsync<AtomSheets>(new FindAtoms(address), http), LookupJson.Default.AtomSheets);
    }

    async Task ExchangeAsync(HttpContext http)
    {
        var request = await AdminReply.ReadAsync(http, LookupJson.Default.ByteArray, RequestBytesMax)
            ?? throw AdminException.BadRequest("the body must be one JSON string of base64");
        var reply = await AskAsync<ObliviousReply>(new ObliviousRequest(request), http);
        await AdminReply.JsonAsync(http, reply.Bytes, LookupJson.Default.ByteArray);
    }

    async Task<T> AskAsync<T>(LookupQuestion question, HttpContext http)
        => await context.Actors.Lookups.Ask<object>(question, Patience, http.RequestAborted) is T answer
            ? answer
            : throw new AdminException(503, AdminErrors.Unavailable, "too many lookups are waiting", "try again");
}

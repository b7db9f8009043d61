using Akka.Actor;
using QuilActors.Actors.Oblivious;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Files.Oblivious;

namespace QuilActors.Gateways.Admin;

/// <summary>Admin routes that look up atoms by address and relay opaque oblivious-lookup messages.</summary>
sealed class LookupEndpoints(AdminContext context) : ICommandPalette
{
    /// <summary>The first question waits until all atoms have been read once.</summary>
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    public string Name => "lookup";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        AtomRoutes.Find.Handle(FindAsync),
        AtomRoutes.Exchange.Handle(ExchangeAsync),
    ];

    async Task<AtomSheets> FindAsync(HttpContext http)
    {
        var address = AddressDigits.Parse(http.Text(AtomRoutes.Address))
            ?? throw AdminException.BadRequest("address must be the first 16 to 64 hex digits of an address");
        return await AskAsync<AtomSheets>(new FindAtoms(address), http);
    }

    async Task<byte[]> ExchangeAsync(HttpContext http)
    {
        var request = await AtomRoutes.Exchange.ReadAsync(http)
            ?? throw AdminException.BadRequest("the body must be one JSON string of base64");
        var reply = await AskAsync<ObliviousReply>(new ObliviousRequest(request), http);
        return reply.Bytes;
    }

    async Task<T> AskAsync<T>(LookupQuestion question, HttpContext http)
        => await context.Actors.Lookups.Ask<object>(question, Patience, http.RequestAborted) is T answer
            ? answer
            : throw new AdminException(503, AdminErrors.Unavailable, "too many lookups are waiting", "try again");
}

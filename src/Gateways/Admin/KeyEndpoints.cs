using QuilActors.Actors.Comms.Identities;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the node's identities. <c>?address=</c> selects one other than the active identity.</summary>
sealed class KeyEndpoints(AdminContext context) : ICommandPalette
{
    public string Name => "key";

    public IReadOnlyList<AdminHandler> Handlers =>
    [
        KeyRoutes.List.Handle(_ => AskAsync<ItemList<KeyView>>(new ListIdentities())),
        Ask(KeyRoutes.Get, http => new ShowIdentity(AddressIn(http))),
        Ask(KeyRoutes.Create, http => new CreateIdentity(http.Query(KeyRoutes.Recovery) != "none")),
        KeyRoutes.Export.Handle(ExportAsync),
        Import(KeyRoutes.Restore, box => new RestoreIdentity(box)),
        Ask(KeyRoutes.Rotate, _ => new RotateIdentity()),
        Import(KeyRoutes.Recover, box => new RecoverIdentity(box)),
        Ask(KeyRoutes.Veto, http => new VetoRecovery(AddressIn(http))),
        Ask(KeyRoutes.Remove, http => new RemoveIdentity(AddressIn(http))),
    ];

    AdminHandler Ask(AdminRoute<KeyView> route, Func<HttpContext, IIdentityMessage> question)
        => route.Handle(http => AskAsync<KeyView>(question(http)));

    AdminHandler Import(AdminRoute<SealedKeyView, KeyView> route, Func<byte[], IIdentityMessage> question)
        => route.Handle(async http => await AskAsync<KeyView>(question(BoxIn(await route.ReadAsync(http)))));

    async Task<SealedKeyView> ExportAsync(HttpContext http)
    {
        if (await KeyRoutes.Export.ReadAsync(http) is not ({ } to, var only))
            throw AdminException.BadRequest(
                "'to' must be an X25519 public key of 64 hex digits; see docs/guides/messaging/identities.md");
        return await AskAsync<SealedKeyView>(new ExportIdentity(AddressIn(http), to, only));
    }

    Task<T> AskAsync<T>(IIdentityMessage question) => CommsAnswers.AskAsync<T>(context.Actors.Comms, question);

    static byte[] BoxIn(SealedKeyView? request)
        => request?.Box
            ?? throw AdminException.BadRequest(
                "'box' must be an encrypted identity in Base64; see docs/guides/messaging/identities.md");

    static IdentityAddress? AddressIn(HttpContext http) => http.Query(KeyRoutes.Address) is not { } text
        ? null
        : IdentityAddress.TryParse(text, out var address, out var fault) ? address
        : throw AdminException.BadRequest(fault);
}

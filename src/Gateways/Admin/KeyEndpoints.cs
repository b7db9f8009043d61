using System.Text.Json.Serialization.Metadata;
using QuilActors.Actors.Comms.Identities;
using QuilActors.Gateways.Http;
using QuilActors.Protocols.Comms.Identities;

namespace QuilActors.Gateways.Admin;

/// <summary>Routes for the node's identities. <c>?address=</c> selects one other than the active identity.</summary>
sealed class KeyEndpoints(AdminContext context) : ICommandPalette
{
    const int BodyBytesMax = 4 << 10;

    public string Name => "key";

    public IReadOnlyList<PaletteCommand> Commands =>
    [
        PaletteCommand.Get("quil key ls", "keys", http => AskAsync(http, new ListIdentities(), KeyJson.Default.Keys)),
        PaletteCommand.Get("quil key show", "keys/show", http => AskAsync(http, new ShowIdentity(AddressIn(http)))),
        Post("create", http => AskAsync(http, new CreateIdentity(http.Request.Query["recovery"] != "none"))),
        Post("backup", ExportAsync),
        Post("restore", async http => await AskAsync(http, new RestoreIdentity(await BoxInAsync(http)))),
        Post("rotate", http => AskAsync(http, new RotateIdentity())),
        Post("recover", async http => await AskAsync(http, new RecoverIdentity(await BoxInAsync(http)))),
        Post("veto", http => AskAsync(http, new VetoRecovery(AddressIn(http)))),
        Post("rm", http => AskAsync(http, new RemoveIdentity(AddressIn(http)))),
    ];

    static PaletteCommand Post(string verb, RequestDelegate handler)
        => new($"quil key {verb}", HttpMethods.Post, $"keys/{verb}", handler);

    async Task ExportAsync(HttpContext http)
    {
        if (await AdminReply.ReadAsync(http, KeyJson.Default.KeyExportRequest, BodyBytesMax) is not ({ } to, var only))
            throw AdminException.BadRequest(
                "'to' must be an X25519 public key of 64 hex digits; see docs/guides/messaging/identities.md");
        await AskAsync(http, new ExportIdentity(AddressIn(http), to, only), KeyJson.Default.SealedKeyView);
    }

    Task AskAsync(HttpContext http, IIdentityMessage question) => AskAsync(http, question, KeyJson.Default.KeyView);

    async Task AskAsync<T>(HttpContext http, IIdentityMessage question, JsonTypeInfo<T> type)
        => await AdminReply.JsonAsync(http, await CommsAnswers.AskAsync<T>(context.Actors.Comms, question), type);

    static async Task<byte[]> BoxInAsync(HttpContext http)
        => (await AdminReply.ReadAsync(http, KeyJson.Default.SealedKeyView, BodyBytesMax))?.Box
            ?? throw AdminException.BadRequest(
                "'box' must be an encrypted identity in Base64; see docs/guides/messaging/identities.md");

    static IdentityAddress? AddressIn(HttpContext http) => !http.Request.Query.TryGetValue("address", out var text)
        ? null
        : IdentityAddress.TryParse(text.ToString(), out var address, out var fault) ? address
        : throw AdminException.BadRequest(fault);
}

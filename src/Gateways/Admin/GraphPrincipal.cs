using QuilActors.Actors.Files;
using QuilActors.Gateways.Http;
using QuilActors.Gateways.Sparql;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Gateways.Admin;

/// <summary>A request feature: the user who accesses graphs with an access key.</summary>
sealed class GraphPrincipal(AdminContext context, HttpContext http, string keyId, AccessKeyOwner signer) : IGraphUser
{
    public string UserId => signer.UserId;

    /// <summary>Authenticates the key and attaches its user to the request. The root key attaches none, since it has
    /// the admin token's permissions here.</summary>
    /// <exception cref="AdminException">The key is unknown or inactive, or the secret is wrong.</exception>
    public static async Task AdmitAsync(AdminContext context, HttpContext http, string keyId, string secret)
    {
        var audit = AuditedRequest.Of(http);
        audit.AccessKeyId = keyId;
        if (context.RootKeys?.Secret(keyId) is { } roots && AdminGuard.Same(roots, secret))
        {
            audit.User = Call.Root;
            return;
        }
        var signer = await FindAsync(context, http, keyId);
        if (!AdminGuard.Same(signer.Secret, secret))
            throw NotInForce(http);
        audit.User = signer.User;
        http.Features.Set<IGraphUser>(new GraphPrincipal(context, http, keyId, signer));
    }

    /// <summary>Looks the permissions up again: the key may have been revoked while the request was queued or its body
    /// was read.</summary>
    /// <param name="reads">False if the request reads no file metadata.</param>
    public async Task<GraphRights> RightsAsync(bool reads)
    {
        var now = (await FindAsync(context, http, keyId)).From(http, context.Services!.Account, context.PolicyTime);
        var rights = new GraphRights(now);
        if (!reads || !rights.MayListSome)
            return rights;
        var buckets = await context.Files.AskAsync(new ListBuckets(), http.RequestAborted);
        return new GraphRights(now)
        {
            Buckets = buckets.Items.Where(bucket => rights.MayList(bucket.Name, bucket.Rules))
                .Select(static bucket => bucket.Name).ToHashSet(),
        };
    }

    static async Task<AccessKeyOwner> FindAsync(AdminContext context, HttpContext http, string keyId)
        => (context.Services is { } services ? await services.FindAsync(keyId, http.RequestAborted) : null)
            ?? throw NotInForce(http);

    static AdminException NotInForce(HttpContext http)
        => AdminGuard.AskForPassword(http, "the credentials are neither an active access key nor the admin token");
}

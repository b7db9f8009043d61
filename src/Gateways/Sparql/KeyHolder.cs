using QuilActors.Gateways.Admin;
using QuilActors.Protocols.Os.Access;

namespace QuilActors.Gateways.Sparql;

/// <summary>A user who asks for graphs with an access key; a feature of the request.</summary>
sealed class KeyHolder(AdminContext context, HttpContext http, string keyId, Signer signer)
{
    public string UserId => signer.UserId;

    public static KeyHolder? Of(HttpContext http) => http.Features.Get<KeyHolder>();

    /// <summary>Notes the user in the request. The root key leaves no note: it may do all that the token may here.
    /// </summary>
    /// <exception cref="AdminException">The key is not in force.</exception>
    public static async Task AdmitAsync(AdminContext context, HttpContext http, string keyId, string secret)
    {
        if (context.RootKeys?.Secret(keyId) is { } roots && AdminGuard.Same(roots, secret))
            return;
        var signer = await FindAsync(context, http, keyId);
        if (!AdminGuard.Same(signer.Secret, secret))
            throw NotInForce(http);
        http.Features.Set(new KeyHolder(context, http, keyId, signer));
    }

    /// <summary>As they are now: the key may have been revoked while the request waited, or while its body came.
    /// </summary>
    /// <param name="reads">False: no file will be looked at.</param>
    public async Task<GraphRights> RightsAsync(bool reads)
    {
        var now = await FindAsync(context, http, keyId);
        var rights = new GraphRights(now);
        if (!reads || !rights.MayListSome)
            return rights;
        var buckets = await context.Files.AskAsync<BucketList>(new ListBuckets(), http.RequestAborted);
        return new GraphRights(now)
        {
            Buckets = buckets.Items.Where(bucket => rights.MayList(bucket.Name, bucket.Rules))
                .Select(static bucket => bucket.Name).ToHashSet(),
        };
    }

    static async Task<Signer> FindAsync(AdminContext context, HttpContext http, string keyId)
        => (context.Services is { } services ? await services.FindAsync(keyId, http.RequestAborted) : null)
            ?? throw NotInForce(http);

    static AdminException NotInForce(HttpContext http)
        => AdminGuard.AskForPassword(http, "this is neither an access key in force nor the admin token");
}

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides who may read a site whose app.conf does not say so.</summary>
static class SiteAccess
{
    public const string Public = "public", Private = "private", Kept = "kept";

    /// <param name="flag">The choice of <c>--public</c> or <c>--private</c>; null for neither.</param>
    public static string Of(bool? flag) => flag is { } isPublic ? isPublic ? Public : Private : Kept;

    /// <param name="live">Null if the app is new.</param>
    public static AppManifest Apply(string access, AppManifest? live, AppManifest next)
    {
        if (next is not { Main: null, Site: { } site } || access is not (Public or Private or Kept))
            throw Input.Wrong("access", $"{Public}, {Private} or {Kept}, and given only for a static site");
        var flag = access == Kept ? live?.Site?.PublicFlag ?? live?.Process?.PublicFlag : access == Public;
        return next with
        {
            Http = next.Http with { IsPublic = flag ?? false },
            Site = site with { PublicFlag = flag },
        };
    }
}

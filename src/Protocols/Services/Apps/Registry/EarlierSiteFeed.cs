using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The <see cref="EarlierSite"/>s in an entry of the <see cref="AppFeed"/>.</summary>
static class EarlierSiteFeed
{
    const long LifetimeMs = 7 * 86_400_000L;

    /// <summary>The most recently replaced comes first.</summary>
    public static JsonArray WriteAll(TableTransaction tx, AppRow app, AppManifest live, UserRow user) => (
        from version in AppRows.Versions(tx, app.Serial)
        where version.Number != app.Version && version.Number > app.LastVersion - VersionRetention.RecentCount
            && version.Retired + LifetimeMs > app.Changed
        let manifest = tx.Get<AppManifest>(AppRows.ManifestKey(version.ManifestId))!
        where manifest.Site is not null && manifest.Site != live.Site && !WouldDisclose(manifest, live)
        orderby version.Retired descending
        select (manifest.Site, version.Retired, version.Policy)).DistinctBy(one => one.Site)
        .ToJson(one => new JsonObject
        {
            ["Site"] = RegistryJson.ToNode(one.Site),
            ["Until"] = one.Retired + LifetimeMs,
            ["User"] = one is { Site.Bucket: not null, Policy: { } own }
                ? AccessKeyOwner.Write(Principals.OfApp(user, own), "") : null,
        });

    public static EarlierSite Read(JsonNode? json) => new(
        RegistryJson.From<AppSite>(json!["Site"]), (long)json["Until"]!,
        json["User"] is JsonObject user ? AccessKeyOwner.Read(user).From("", RequestContext.Internal, null) : null);

    /// <summary>Whether an earlier site may have files that are not for the live version's visitors: it was private,
    /// its code guarded a route that is gone, or its prefix has been narrowed.</summary>
    static bool WouldDisclose(AppManifest earlier, AppManifest live)
        => (live.Http.IsPublic && !earlier.Http.IsPublic) || earlier.Http.Routes.Except(live.Http.Routes).Any()
            || (earlier.Site is { Bucket: not null } old && live.Site is { } site && site.Bucket == old.Bucket
                && SitePaths.KeyOf(site, "").StartsWith(SitePaths.KeyOf(old, ""), StringComparison.Ordinal));
}

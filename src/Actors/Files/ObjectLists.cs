using QuilActors.Protocols.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>Converts catalogue listings to the pages that gateways use.</summary>
static class ObjectLists
{
    public static ObjectPage Of(ObjectCatalog catalog, ListObjects asked, ICollection<Bytes32> missing)
    {
        var rules = catalog.RulesOf(asked.Bucket);
        var page = catalog.List(asked.Bucket, asked.Prefix, asked.Delimiter, asked.StartAfter, MaxOf(asked), missing);
        return new ObjectPage([.. page.Files.Select(file => ObjectInfos.Of(file, rules, withParts: false))],
            page.Prefixes, page.IsTruncated, page.Next);
    }

    public static VersionList Of(ObjectCatalog catalog, ListVersions asked, ICollection<Bytes32> missing)
    {
        var (keys, rules) = (asked.Keys, catalog.RulesOf(asked.Keys.Bucket));
        var page = catalog.ListVersions(
            keys.Bucket, keys.Prefix, keys.Delimiter, (keys.StartAfter, asked.AfterVersion), MaxOf(keys), missing);
        return new VersionList(new ObjectPage(
            [.. page.Versions.Select(row => ObjectInfos.Of(row.File, rules, row.IsLatest, withParts: false))],
            page.Prefixes, page.IsTruncated, page.NextKey), page.NextVersion);
    }

    static int MaxOf(ListObjects asked) => Math.Clamp(asked.Max, 0, FilesLimits.ListItemsMax);
}

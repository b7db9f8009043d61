using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the storage quotas of buckets, users and roles.</summary>
static class QuotaRoutes
{
    public static readonly RouteParameter Kind = new("kind", "What the quota limits.")
    { Values = ["bucket", "user", "role"] };

    public static readonly RouteParameter Name = new("name", "The name of the bucket, user or role.");
    public static readonly NumberParameter Bytes = new("bytes", "The limit.") { IsRequired = true };

    public static readonly AdminRoute<ItemList<QuotaView>> List = new(
        "GET quotas", "List the storage quotas and their use", QuotaJson.Default)
    { Commands = "quil quota ls", Right = AdminRight.Read };

    public static readonly AdminRoute<QuotaView> Set = new(
        "PUT quotas/{kind}/{name}", "Set a storage quota", QuotaJson.Default)
    { Commands = "quil quota set", Parameters = [Kind, Name, Bytes] };

    public static readonly AdminRoute<QuotaView> Delete = new(
        "DELETE quotas/{kind}/{name}", "Remove a storage quota", QuotaJson.Default)
    { Commands = "quil quota rm", Parameters = [Kind, Name] };
}

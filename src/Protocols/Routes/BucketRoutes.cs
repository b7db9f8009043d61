using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for buckets and their configuration.</summary>
static class BucketRoutes
{
    public static readonly RouteParameter Name = new("name", "The bucket's name.") { IsRequired = true };
    public static readonly RouteParameter Bucket = new("bucket", "The bucket's name.");

    public static readonly RouteParameter Status = new("status", "The new state.")
    { Values = ["Enabled", "Suspended"], IsRequired = true };

    public static readonly RouteParameter Prefix = new(
        "prefix", "Only for keys with this prefix, which must not contain `*`, `?` or `$`.");

    public static readonly AdminRoute<ItemList<BucketView>> List = new(
        "GET buckets", "List buckets", AdminJson.Default)
    { Commands = "quil fs ls", Right = AdminRight.Read };

    public static readonly AdminRoute<BucketView> Get = new(
        "GET bucket", "Get a bucket's configuration", AdminJson.Default)
    { Commands = "quil fs show", Parameters = [Name], Right = AdminRight.Read };

    public static readonly AdminRoute<BucketView> Create = new("PUT bucket", "Create a bucket", AdminJson.Default)
    { Commands = "quil fs mb", Parameters = [Name], Statuses = [201] };

    public static readonly AdminRoute Delete = new("DELETE bucket", "Delete an empty bucket")
    { Commands = "quil fs rb", Parameters = [Name], Statuses = [204] };

    public static readonly AdminRoute<BucketView> CreateByPath = new(
        "PUT buckets/{bucket}", "Create a bucket", AdminJson.Default)
    { Commands = "quil fs mb", Parameters = [Bucket], Statuses = [201] };

    public static readonly AdminRoute DeleteByPath = new("DELETE buckets/{bucket}", "Delete an empty bucket")
    { Commands = "quil fs rb", Parameters = [Bucket], Statuses = [204] };

    public static readonly AdminRoute SetVersioning = new("PUT bucket/versioning", "Enable or suspend versioning")
    { Commands = "quil fs versioning", Parameters = [Name, Status], Statuses = [204] };

    public static readonly AdminRoute SetPolicy = new("PUT bucket/policy", "Set a bucket's S3 policy document")
    { Commands = "quil fs policy", Parameters = [Name], Accepts = ["application/json"], Statuses = [204] };

    public static readonly AdminRoute DeletePolicy = new("DELETE bucket/policy", "Delete a bucket's policy")
    { Commands = "quil fs policy", Parameters = [Name], Statuses = [204] };

    public static readonly AdminRoute Publish = new("PUT bucket/public", "Set a policy that allows anonymous reads")
    { Commands = "quil fs policy", Parameters = [Name, Prefix], Statuses = [204] };
}

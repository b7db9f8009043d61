using QuilActors.Protocols.Admin;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for objects and their versions.</summary>
static class ObjectRoutes
{
    public static readonly RouteParameter Bucket = new("bucket", "The bucket's name.") { IsRequired = true };
    public static readonly RouteParameter Prefix = new("prefix", "Only keys with this prefix.");
    public static readonly RouteParameter After = new("after", "Start after this key.");

    public static readonly RouteParameter Delimiter = new(
        "delimiter", "Groups keys into common prefixes, usually `/`.");

    public static readonly NumberParameter Max = NumberParameter.Limit("max", max: 1000, absent: 1000, min: 0);
    public static readonly RouteParameter AfterVersion = new("afterVersion", "The `nextVersion` of the previous page.");
    public static readonly RouteParameter Key = new("key", "The object's key.") { IsRequired = true };
    public static readonly RouteParameter Version = new("version", "A version id. Default: the current version.");

    public static readonly RouteParameter Stat = new(
        "stat", "If present, the response is the object's metadata and blocks as JSON.");

    public static readonly RouteParameter Target = new(
        "target", "`bucket/key`. For a key with a `.` or `..` segment, use `/api/v1/object`.");

    static readonly RouteParameter[] Conditions =
    [
        Header("If-Match", "The object must have one of these ETags."),
        Header("If-None-Match", "The object must have none of these ETags; with `*`, it must not exist."),
        Header("If-Unmodified-Since", "The object must not be newer than this. Ignored with If-Match."),
        Header("x-amz-if-match-size", "The object must have this size."),
        Header("x-amz-if-match-last-modified-time", "The object must have this modification time."),
    ];

    public static readonly AdminRoute<ObjectListView> List = new("GET objects", "List objects", AdminJson.Default)
    {
        Commands = "quil fs ls, quil fs sync",
        Parameters = [Bucket, Prefix, After, Delimiter, Max],
        Right = AdminRight.Read,
    };

    public static readonly AdminRoute<ObjectListView> ListVersions = new(
        "GET versions", "List object versions", AdminJson.Default)
    {
        Commands = "quil fs versions",
        Parameters = [Bucket, Prefix, After, Delimiter, Max, AfterVersion],
        Right = AdminRight.Read,
    };

    public static readonly AdminRoute<ObjectStatView> Get = new(
        "GET object", "Download or describe an object", AdminJson.Default)
    {
        Commands = "quil fs cat, quil fs cp, quil fs stat",
        Parameters = [Bucket, Key, Version, Stat],
        Produces = ["application/octet-stream"],
    };

    public static readonly AdminRoute<ObjectView> Put = new("PUT object", "Upload an object", AdminJson.Default)
    {
        Commands = "quil fs cp",
        Parameters = [Bucket, Key, .. Conditions],
        Accepts = ["*/*"],
        Statuses = [201],
        IsLongRunning = true,
        IsDataAccess = true,
    };

    public static readonly AdminRoute Delete = new("DELETE object", "Delete an object or one version")
    {
        Commands = "quil fs rm",
        Parameters = [Bucket, Key, Version, .. Conditions],
        Statuses = [204],
        IsDataAccess = true,
    };

    public static readonly AdminRoute<ObjectStatView> GetByPath = new(
        "GET objects/{**target}", "Download or describe an object", AdminJson.Default)
    {
        Commands = "quil fs cat, quil fs cp, quil fs stat",
        Parameters = [Target, Version, Stat],
        Produces = ["application/octet-stream"],
    };

    public static readonly AdminRoute<ObjectView> PutByPath = new(
        "PUT objects/{**target}", "Upload an object", AdminJson.Default)
    {
        Commands = "quil fs cp",
        Parameters = [Target, .. Conditions],
        Accepts = ["*/*"],
        Statuses = [201],
        IsDataAccess = true,
    };

    public static readonly AdminRoute DeleteByPath = new(
        "DELETE objects/{**target}", "Delete an object or one version")
    { Commands = "quil fs rm", Parameters = [Target, Version, .. Conditions], Statuses = [204], IsDataAccess = true };

    static RouteParameter Header(string name, string description) => new(name, description) { IsHeader = true };
}

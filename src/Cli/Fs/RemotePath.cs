using System.Runtime.CompilerServices;

namespace QuilActors.Cli.Fs;

/// <summary>The path of a bucket or object: <c>fs://bucket/key</c> or <c>s3://bucket/key</c>. The scheme is optional
/// where a local path makes no sense.</summary>
/// <param name="Key">Empty: the bucket itself.</param>
readonly record struct RemotePath(string Bucket, string Key)
{
    static readonly string[] Schemes = ["fs://", "s3://"];

    public static bool IsRemote(string text) => Schemes.Any(s => text.StartsWith(s, StringComparison.Ordinal));

    /// <exception cref="CliException">Both paths are local, or both are remote.</exception>
    public static bool IsUpload(string source, string target) => IsRemote(source) != IsRemote(target) ? IsRemote(target)
        : throw new CliException(ExitCode.Usage, "BadPath",
            "one path must be a local file and the other must begin with fs://",
            "write for example: quil fs cp photo.jpg fs://docs/photo.jpg");

    /// <exception cref="CliException">No bucket is named.</exception>
    public static RemotePath Parse(string text)
    {
        var rest = Schemes.FirstOrDefault(s => text.StartsWith(s, StringComparison.Ordinal)) is { } scheme
            ? text[scheme.Length..]
            : text;
        var slash = rest.IndexOf('/', StringComparison.Ordinal);
        var path = slash < 0 ? new RemotePath(rest, "") : new RemotePath(rest[..slash], rest[(slash + 1)..]);
        return path.Bucket.Length > 0
            ? path
            : throw new CliException(ExitCode.Usage, "BadPath", $"'{text}' names no bucket", "write fs://bucket/key");
    }

    /// <exception cref="CliException">No key is named.</exception>
    public static RemotePath ParseObject(string text)
    {
        var path = Parse(text);
        return path.Key.Length > 0
            ? path
            : throw new CliException(ExitCode.Usage, "BadPath", $"'{text}' names no object", "write fs://bucket/key");
    }

    /// <exception cref="CliException">More than a bucket is named.</exception>
    public static RemotePath ParseBucket(string text)
    {
        var path = Parse(text);
        return path.Key.Length == 0
            ? path
            : throw new CliException(ExitCode.Usage, "BadPath", $"'{text}' names an object, not a bucket",
                $"write fs://{path.Bucket}");
    }

    public RemotePath AsFolder() => Key.Length == 0 || Key.EndsWith('/') ? this : Below("/");

    public RemotePath Below(string rest) => this with { Key = Key + rest };

    /// <summary>The objects whose keys begin with <see cref="Key"/>, in order.</summary>
    public async IAsyncEnumerable<ObjectView> ListAsync(
        AdminClient admin, AdminRoute<ObjectListView> route, [EnumeratorCancellation] CancellationToken cancel)
    {
        for (var next = route; ;)
        {
            var page = await admin.CallAsync(
                next.With(ObjectRoutes.Bucket, Bucket).With(ObjectRoutes.Prefix, Key), cancel);
            foreach (var item in page.Items)
                yield return item;
            if (!page.IsTruncated)
                yield break;
            next = route.With(ObjectRoutes.After, page.Next).With(ObjectRoutes.AfterVersion, page.NextVersion);
        }
    }

    // The key goes in the query because Uri and servers normalise paths: fs://a/../b/c would be another object.
    public TRoute ObjectRoute<TRoute>(TRoute route, string? version = null) where TRoute : AdminRoute
        => route.With(ObjectRoutes.Bucket, Bucket).With(ObjectRoutes.Key, Key).With(ObjectRoutes.Version, version);

    public TRoute BucketRoute<TRoute>(TRoute route) where TRoute : AdminRoute => route.With(BucketRoutes.Name, Bucket);

    /// <summary>The name of a file for the object in <paramref name="folder"/>.</summary>
    /// <exception cref="CliException">The last segment of the key is not a valid file name.</exception>
    public string FileIn(string folder)
    {
        var name = Key[(Key.LastIndexOf('/') + 1)..];
        return FolderKeys.IsName(name) ? Path.Combine(folder, name)
            : throw new CliException(ExitCode.Usage, "BadPath", $"{this} does not end in a valid file name",
                $"name one: quil fs cp '{this}' {Path.Combine(folder, "copy")}");
    }

    public override string ToString() => Key.Length == 0 ? $"fs://{Bucket}" : $"fs://{Bucket}/{Key}";
}

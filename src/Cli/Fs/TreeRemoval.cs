namespace QuilActors.Cli.Fs;

/// <summary>Deletes many objects.</summary>
static class TreeRemoval
{
    /// <summary>Deletes the object with the path's key, and those below it. <c>logs</c> does not cover
    /// <c>logs-old</c>.</summary>
    public static async Task RunAsync(
        AdminClient admin, BulkRun run, RemotePath path, bool withVersions, CancellationToken cancel)
    {
        var (route, folder) = (withVersions ? ObjectRoutes.ListVersions : ObjectRoutes.List, path.AsFolder());
        var found = folder.ListAsync(admin, route, cancel);
        if (folder != path)
            found = path.ListAsync(admin, route, cancel).TakeWhile(one => one.Key == path.Key).Concat(found);
        var (objects, isVersioned) = (new List<(string, string?)>(), false);
        await foreach (var one in found.Select(run.Listed))
        {
            isVersioned |= one.Version is not null;
            objects.Add((one.Key, withVersions ? one.Version : null));
        }
        if (objects.Count == 0)
            run.Say($"there are no objects below {folder}");
        await DeleteAsync(admin, run, path.Bucket, objects, isVersioned && !withVersions, cancel);
        run.Finish();
    }

    /// <param name="keepsVersions">Whether the deletions only add delete markers.</param>
    public static async Task DeleteAsync(
        AdminClient admin, BulkRun run, string bucket, List<(string Key, string? Version)> objects, bool keepsVersions,
        CancellationToken cancel)
    {
        await run.ForEachAsync(objects, one => (NameOf(one), 0), async (one, _, token) =>
        {
            var route = new RemotePath(bucket, one.Key).ObjectRoute(ObjectRoutes.Delete, one.Version);
            if (!run.IsDryRun)
                await admin.DoAsync(route, null, token);
            run.OnDeleted(NameOf(one));
        }, cancel);
        if (keepsVersions && run.Deleted > 0)
            run.Say($"the bucket keeps earlier versions; `quil fs versions {bucket}` lists them");

        string NameOf((string Key, string? Version) one)
            => $"{new RemotePath(bucket, one.Key)}{(one.Version is null ? "" : $", version {one.Version}")}";
    }
}

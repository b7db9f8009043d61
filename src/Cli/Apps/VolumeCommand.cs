namespace QuilActors.Cli.Apps;

/// <summary><c>quil app volume</c>.</summary>
static class VolumeCommand
{
    public static Command Build(CliContext context)
    {
        var verbs = new HistoryVerbs(context, "volume", "volume");
        return Verb.Group("volume", "Copy and restore the volumes of apps",
            verbs.List(AppVolumeRoutes.List), verbs.Show(AppVolumeRoutes.Get), Export(context, verbs),
            Import(context, verbs), verbs.Restore(AppVolumeRoutes.Restore), Rescue(context, verbs),
            verbs.Branch(AppVolumeRoutes.Branch), verbs.Prune(AppVolumeRoutes.Prune));
    }

    static Option<string> Folder() => new("--path")
    {
        Description = "the folder that is the root of the tar file, such as /data, or / for the whole volume",
        HelpName = "folder",
        Validators =
        {
            result =>
            {
                if (result.Tokens is [{ Value: not ['/', ..] }])
                    result.AddError("--path must be absolute, as the app sees it, such as /data");
            },
        },
    };

    static Command Export(CliContext context, HistoryVerbs verbs)
    {
        var (app, at, folder) = (new AppArgument(), HistoryVerbs.At(), Folder());
        var file = new Argument<string>("file") { Description = "file to write; with gzip if it ends in .gz or .tgz" };
        return Verb.Ask(context, "export", "Write a volume to a tar file", async (parsed, admin, _, cancel) =>
        {
            var route = app.Route(parsed, AppVolumeRoutes.Export).With(AppDatabaseRoutes.At, parsed.GetValue(at))
                .With(AppVolumeRoutes.Path, parsed.GetValue(folder));
            var path = parsed.GetValue(file)!;
            var lost = new List<string>();
            var bytes = await LocalDatabase.WriteAsync(path, async to =>
            {
                await using var compressed = VolumeArchive.CompressorFor(path, to);
                lost = await VolumeDownload.SaveAsync(
                    tar => admin.DownloadAsync(route, tar, cancel), compressed ?? to, parsed.GetValue(folder));
            });
            verbs.ReportSaved(parsed, path, bytes, lost);
        }, app, file, at, folder);
    }

    static Command Rescue(CliContext context, HistoryVerbs verbs)
    {
        var (app, at) = (new AppArgument(), HistoryVerbs.At());
        var skipsLost = new Option<bool>("--skip-lost")
        {
            Description = "leave out the changes that no member has any more; this cannot be undone",
        };
        return Verb.Ask(context, "rescue", "Restart the app on the end of a damaged history",
            async (parsed, admin, _, cancel) =>
            {
                var route = app.Route(parsed, AppVolumeRoutes.Rescue).With(AppDatabaseRoutes.At, parsed.GetValue(at))
                    .With(AppVolumeRoutes.SkipLost, parsed.GetValue(skipsLost));
                verbs.Report(parsed, await admin.CallAsync(route, cancel), "rescued");
            }, app, at, skipsLost);
    }

    static Command Import(CliContext context, HistoryVerbs verbs)
    {
        var (app, folder) = (new AppArgument(), Folder());
        var file = new Argument<string>("file") { Description = "a tar file, which may be compressed with gzip" };
        return Verb.Ask(context, "import", "Restart the app on the files of a tar file",
            async (parsed, admin, _, cancel) =>
            {
                await using var tar = File.OpenRead(
                    NamedFile.Require(parsed.GetValue(file)!, "name a tar file, as from `tar -C data -cf data.tar .`"));
                var volume = await admin.CallAsync(app.Route(parsed, AppVolumeRoutes.Get), cancel);
                var root = VolumeArchive.RootOf(tar, parsed.GetValue(folder), volume.Paths ?? []);
                using var body = new StreamContent(tar) { Headers = { ContentType = new(AppVolumeRoutes.FileType) } };
                var route = app.Route(parsed, AppVolumeRoutes.Import).With(AppVolumeRoutes.Path, root);
                verbs.Report(parsed, await admin.UploadAsync(route, body, cancel), "imported");
            }, app, file, folder);
    }
}

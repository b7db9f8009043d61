using System.Net.Http.Headers;
using QuilActors.Host.Apps;

namespace QuilActors.Cli.Fs;

/// <summary><c>quil fs</c>: buckets and objects.</summary>
static class FsCommand
{
    const int CopyBufferBytes = 1 << 20;

    public static Command Build(CliContext context) => Verb.Group("fs", "Buckets and objects (compatible with S3)",
        Ls(context), Cp(context), Sync(context), Cat(context), Stat(context), Rm(context), Mb(context), Rb(context),
        BucketCommands.Show(context), BucketCommands.Versioning(context), BucketCommands.Versions(context),
        BucketCommands.Policy(context), BucketCommands.Expire(context), DiskCommands.Df(context),
        DiskCommands.Gc(context), CheckCommand.Build(context));

    static Option<string?> VersionOption(string does)
        => new("--version-id") { Description = $"{does}; `quil fs versions` lists them" };

    static Command Ls(CliContext context)
    {
        var path = new Argument<string?>("path")
        { Description = "bucket, or bucket/prefix; without it all buckets", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "ls", "Buckets, or the objects of one", async (parsed, admin, print, cancel) =>
        {
            if (parsed.GetValue(path) is not { } text)
            {
                print.List((await admin.CallAsync(BucketRoutes.List, cancel)).Items,
                    AdminJson.Default.BucketView,
                    new("BUCKET", b => b.Name), new("CREATED", b => b.Created));
                return;
            }
            print.List(
                await RemotePath.Parse(text).ListAsync(admin, ObjectRoutes.List, cancel).ToListAsync(cancel),
                AdminJson.Default.ObjectView,
                new("SIZE", o => o.Size.ToString("N0", CultureInfo.InvariantCulture), Right: true),
                new("MODIFIED", o => o.Modified), new("KEY", o => o.Key),
                new("ETAG", o => o.Etag, WideOnly: true), new("TYPE", o => o.ContentType, WideOnly: true));
        }, path);
    }

    static Option<bool> RecursiveOption(string description) => new("--recursive", "-r") { Description = description };

    /// <returns>Whether the command is recursive.</returns>
    static bool CheckRecursion(
        ParseResult parsed, Option<bool> recursive, Option<string?> version, params Option<bool>[] dependent)
    {
        if (!parsed.GetValue(recursive))
        {
            return Array.Find(dependent, parsed.GetValue) is not { } option ? false
                : throw new CliException(ExitCode.Usage, "BadUsage", $"{option.Name} needs -r");
        }
        return parsed.GetValue(version) is null ? true
            : throw new CliException(ExitCode.Usage, "BadUsage", "a version belongs to one object", "leave out -r");
    }

    static Command Cp(CliContext context)
    {
        var from = new Argument<string>("from") { Description = "a file or fs://bucket/key" };
        var to = new Argument<string>("to") { Description = "fs://bucket/key, or a file" };
        var (version, dryRun) = (VersionOption("copy this version out"), BulkRun.DryRunOption());
        var recursive = RecursiveOption("copy the contents of a folder or prefix, except what is there already");
        return Verb.Ask(context, "cp", "Copy files in or out", async (parsed, admin, print, cancel) =>
        {
            var (source, target) = (parsed.GetValue(from)!, parsed.GetValue(to)!);
            if (CheckRecursion(parsed, recursive, version, dryRun))
            {
                await TreeSync.RunAsync(context, admin, new(context, parsed, parsed.GetValue(dryRun)), source, target,
                    deletes: false, cancel);
            }
            else if (!RemotePath.IsUpload(source, target))
            {
                await Download(context, parsed, admin, RemotePath.ParseObject(source), parsed.GetValue(version),
                    target, cancel);
            }
            else if (parsed.GetValue(version) is null)
                await Upload(context, parsed, admin, print, source, target, cancel);
            else
            {
                throw new CliException(ExitCode.Usage, "BadUsage", "an upload cannot choose its version id",
                    "leave out --version-id");
            }
        }, from, to, version, recursive, dryRun);
    }

    static Command Sync(CliContext context)
    {
        var from = new Argument<string>("from") { Description = "a folder or fs://bucket/prefix" };
        var to = new Argument<string>("to") { Description = "fs://bucket/prefix, or a folder" };
        var delete = new Option<bool>("--delete") { Description = "also delete what only the target has" };
        var dryRun = BulkRun.DryRunOption();
        return Verb.Ask(context, "sync", "Copy the new and changed files of a folder", (parsed, admin, _, cancel)
            => TreeSync.RunAsync(context, admin, new(context, parsed, parsed.GetValue(dryRun)), parsed.GetValue(from)!,
                parsed.GetValue(to)!, parsed.GetValue(delete), cancel),
            from, to, delete, dryRun);
    }

    static async Task Upload(
        CliContext context, ParseResult parsed, AdminClient admin, Printer print, string source, string target,
        CancellationToken cancel)
    {
        NamedFile.Require(source, Directory.Exists(source) ? "add -r to copy its contents"
            : "name a local file; paths in the network begin with fs://");
        var path = RemotePath.Parse(target);
        if (path.Key.Length == 0 || path.Key.EndsWith('/'))
            path = path with { Key = path.Key + Path.GetFileName(source) };
        await using var file = new FileStream(source, FileMode.Open, FileAccess.Read, FileShare.Read, CopyBufferBytes);
        using var body = new StreamContent(file, CopyBufferBytes);
        body.Headers.ContentType = MediaTypeHeaderValue.Parse(AppUpload.ContentTypeOf(path.Key));
        var stored = await admin.UploadAsync(path.ObjectRoute(ObjectRoutes.Put), body, cancel);
        if (print.IsTable)
            context.Say(parsed, $"stored {path}: {Units.Bytes(stored.Size)} in {Units.Count(stored.Blocks, "block")}");
        else
            print.One(stored, AdminJson.Default.ObjectView);
    }

    static async Task Download(
        CliContext context, ParseResult parsed, AdminClient admin, RemotePath path, string? version, string target,
        CancellationToken cancel)
    {
        if (Directory.Exists(target))
            target = path.FileIn(target);
        try
        {
            await new ObjectDownload(admin, path, target) { Version = version }.RunAsync(cancel);
        }
        catch (HttpIOException e)
        {
            throw Broken(path, e, "try again; nothing was overwritten");
        }
        context.Say(parsed, $"{path} -> {target}: {Units.Bytes(new FileInfo(target).Length)}");
    }

    static Command Cat(CliContext context)
    {
        var path = new Argument<string>("path") { Description = "bucket/key" };
        var version = VersionOption("read this version");
        return Verb.Ask(context, "cat", "Write an object to standard output", async (parsed, admin, _, cancel) =>
        {
            var source = RemotePath.ParseObject(parsed.GetValue(path)!);
            await using var output = Console.OpenStandardOutput();
            try
            {
                await admin.DownloadAsync(
                    source.ObjectRoute(ObjectRoutes.Get, parsed.GetValue(version)), output, cancel);
            }
            catch (HttpIOException e)
            {
                throw Broken(source, e, "the output is incomplete; try again");
            }
        }, path, version);
    }

    static CliException Broken(RemotePath path, HttpIOException e, string hint)
        => new(ExitCode.Failed, "Broken", $"the download of {path} was interrupted: {e.Message}",
            $"{hint}; `quil fs check` finds unreadable blocks, and `quil storage status` absent holders");

    static Command Stat(CliContext context)
    {
        var path = new Argument<string>("path") { Description = "bucket/key" };
        var version = VersionOption("describe this version");
        return Verb.Ask(context, "stat", "Vertices, shards and holders of an object", async (parsed, admin, print,
            cancel) =>
        {
            var stat = await admin.CallAsync(RemotePath.ParseObject(parsed.GetValue(path)!)
                .ObjectRoute(ObjectRoutes.Get, parsed.GetValue(version)).With(ObjectRoutes.Stat, ""), cancel);
            if (!print.IsTable)
            {
                print.One(stat, AdminJson.Default.ObjectStatView);
                return;
            }
            var o = stat.Object;
            (string Name, string Value)[] more =
            [
                ("version", o.Version ?? ""), ("lock", BucketCommands.LockOf(o, print)), ("key", o.KmsKey ?? ""),
                ("expires", o.Expires is { } expires ? print.Time(expires) : ""),
            ];
            print.One(stat, AdminJson.Default.ObjectStatView, [("object", $"fs://{o.Bucket}/{o.Key}"),
                ("size", $"{o.Size.ToString("N0", CultureInfo.InvariantCulture)} bytes"), ("etag", o.Etag),
                ("type", o.ContentType), ("modified", print.Time(o.Modified)),
                .. more.Where(line => line.Value.Length > 0),
                ("file vertex", $"{stat.FileVertex}  shard {stat.FileShardId}"), ("", "")]);
            print.List(stat.Blocks, AdminJson.Default.BlockView,
                new("BLOCK", b => b.Number.ToString(CultureInfo.InvariantCulture), Right: true),
                new("VERTEX", b => b.Address.ToString(), Short: b => $"{b.Address.ToShortString()}.."),
                new("SIZE", b => Units.Bytes(b.Size), Right: true),
                new("SHARD", b => b.ShardId.ToString(CultureInfo.InvariantCulture), Right: true),
                new("HOLDERS", HoldersOf));
        }, path, version);
    }

    static string HoldersOf(BlockView block) => string.Join(' ', block.Holders
        .Select((key, i) => block.HolderNames.ElementAtOrDefault(i) is [_, ..] name ? name : key.ToShortString())
        .Concat(block.Stripe is { } stripe
            ? [$"{(block.Holders.Count > 0 ? "+ " : "")}{stripe.Code} on", .. stripe.Holders] : []));

    static Command Rm(CliContext context)
    {
        var path = new Argument<string>("path") { Description = "bucket/key" };
        var version = VersionOption("permanently remove this version or delete marker");
        var (recursive, dryRun) = (RecursiveOption("also remove all objects below it"), BulkRun.DryRunOption());
        var all = new Option<bool>("--all-versions") { Description = "with -r: permanently remove every version" };
        return Verb.Ask(context, "rm", "Remove objects", (parsed, admin, _, cancel)
            => CheckRecursion(parsed, recursive, version, dryRun, all)
                ? TreeRemoval.RunAsync(admin, new(context, parsed, parsed.GetValue(dryRun)),
                    RemotePath.Parse(parsed.GetValue(path)!), parsed.GetValue(all), cancel)
                : admin.DoAsync(RemotePath.ParseObject(parsed.GetValue(path)!)
                    .ObjectRoute(ObjectRoutes.Delete, parsed.GetValue(version)), null, cancel),
            path, version, recursive, all, dryRun);
    }

    static Command Mb(CliContext context)
    {
        var bucket = new Argument<string>("bucket") { Description = "bucket name" };
        return Verb.Ask(context, "mb", "Make a bucket", (parsed, admin, _, cancel)
            => admin.CallAsync(
                RemotePath.ParseBucket(parsed.GetValue(bucket)!).BucketRoute(BucketRoutes.Create), cancel),
            bucket);
    }

    static Command Rb(CliContext context)
    {
        var bucket = new Argument<string>("bucket") { Description = "bucket name" };
        return Verb.Ask(context, "rb", "Remove an empty bucket", (parsed, admin, _, cancel)
            => admin.DoAsync(
                RemotePath.ParseBucket(parsed.GetValue(bucket)!).BucketRoute(BucketRoutes.Delete), null, cancel),
            bucket);
    }
}

using QuilActors.Protocols.Services.Access;

namespace QuilActors.Cli.Fs;

/// <summary><c>quil fs show</c>, <c>versioning</c>, <c>versions</c>, <c>policy</c> and <c>expire</c>: bucket settings,
/// object versions and lifecycle expiry.</summary>
static class BucketCommands
{
    public static Command Show(CliContext context)
    {
        var bucket = new Argument<string>("bucket") { Description = "bucket name" };
        return Verb.Ask(context, "show", "Show the settings of a bucket", async (parsed, admin, print, cancel) =>
        {
            var view = await FindAsync(admin, RemotePath.ParseBucket(parsed.GetValue(bucket)!), cancel);
            print.One(view, AdminJson.Default.BucketView,
            [
                ("bucket", view.Name), ("created", print.Time(view.Created)),
                ("versioning", view.Versioning ?? "off"), ("public", view.IsPublic == true ? "yes" : "no"),
                .. view.Documents!.Where(one => one.Key != "versioning").Select(one => (one.Key, OneLine(one.Value))),
            ]);
        }, bucket);
    }

    public static Command Versioning(CliContext context)
    {
        var bucket = new Argument<string>("bucket") { Description = "bucket name" };
        var state = new Argument<string>("state") { Description = "off keeps the existing versions" };
        state.AcceptOnlyFromAmong("on", "off");
        return Verb.Ask(context, "versioning", "Keep replaced and deleted objects as older versions",
            (parsed, admin, _, cancel) => admin.DoAsync(
                RemotePath.ParseBucket(parsed.GetValue(bucket)!).BucketRoute(BucketRoutes.SetVersioning)
                    .With(BucketRoutes.Status, parsed.GetValue(state) == "on" ? "Enabled" : "Suspended"), null, cancel),
            bucket, state);
    }

    public static Command Versions(CliContext context)
    {
        var path = new Argument<string>("path") { Description = "bucket, or bucket/prefix" };
        return Verb.Ask(context, "versions", "All versions and delete markers, newest first",
            async (parsed, admin, print, cancel) => print.List(
                await RemotePath.Parse(parsed.GetValue(path)!).ListAsync(admin, ObjectRoutes.ListVersions, cancel)
                    .ToListAsync(cancel),
                AdminJson.Default.ObjectView,
                new("VERSION", o => o.Version ?? "null"),
                new("SIZE", o => o.IsDeleteMarker == true ? "deleted"
                    : o.Size.ToString("N0", CultureInfo.InvariantCulture), Right: true),
                new("MODIFIED", o => o.Modified),
                new("LATEST", o => o.IsLatest == false ? "" : "yes"), new("KEY", o => o.Key),
                new("ETAG", o => o.Etag, WideOnly: true), new("LOCK", o => LockOf(o, print), WideOnly: true)), path);
    }

    public static Command Policy(CliContext context)
    {
        var path = new Argument<string>("path") { Description = "bucket; with --public also bucket/prefix" };
        var file = new Option<string?>("--file") { Description = "set the policy in this JSON file" };
        var open = new Option<bool>("--public") { Description = "let anybody read the objects, without a key" };
        var remove = new Option<bool>("--remove") { Description = "remove the policy" };
        return Verb.Ask(context, "policy", "Show or set who may use a bucket", async (parsed, admin, _, cancel) =>
        {
            var (name, isPublic, removes) = (parsed.GetValue(file), parsed.GetValue(open), parsed.GetValue(remove));
            if (new[] { name is not null, isPublic, removes }.Count(given => given) > 1)
                throw new CliException(ExitCode.Usage, "BadUsage", "--file, --public and --remove exclude each other",
                    "give one of them");
            var text = parsed.GetValue(path)!;
            var target = isPublic ? RemotePath.Parse(text) : RemotePath.ParseBucket(text);
            using var body = name is null ? null
                : new ByteArrayContent(await NamedFile.ReadAsync(name, BucketPolicy.BytesMax, cancel));
            if (isPublic)
                await admin.DoAsync(
                    target.BucketRoute(BucketRoutes.Publish).With(BucketRoutes.Prefix, target.Key), null, cancel);
            else if (removes || body is not null)
                await admin.DoAsync(
                    target.BucketRoute(removes ? BucketRoutes.DeletePolicy : BucketRoutes.SetPolicy), body, cancel);
            else if ((await FindAsync(admin, target, cancel)).Documents!.GetValueOrDefault("policy") is { } policy)
                context.Print(policy.TrimEnd());
            else
                context.Say(parsed, $"{target} has no policy");
        }, path, file, open, remove);
    }

    public static Command Expire(CliContext context) => Verb.Ask(context, "expire",
        "Apply the lifecycle rules of all buckets now", async (_, admin, print, cancel) =>
        {
            var done = await admin.CallAsync(DiskRoutes.Expire, cancel);
            print.One(done, AdminJson.Default.ExpiredView,
                ("objects and versions", $"{done.Versions}"), ("unfinished uploads", $"{done.Uploads}"));
        });

    public static string LockOf(ObjectView view, Printer print) => string.Join(", ", new[]
    {
        view.RetainUntil is { } until ? $"{view.LockMode} until {print.Time(until)}" : null,
        view.LegalHold == true ? "legal hold" : null,
    }.OfType<string>());

    static Task<BucketView> FindAsync(AdminClient admin, RemotePath bucket, CancellationToken cancel)
        => admin.CallAsync(bucket.BucketRoute(BucketRoutes.Get), cancel);

    static string OneLine(string text)
        => string.Join(' ', text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
}

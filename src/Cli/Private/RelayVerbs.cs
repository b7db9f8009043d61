using QuilActors.Protocols.Files.Buckets;

namespace QuilActors.Cli.Private;

/// <summary>The administrator's verbs of <c>quil private</c>: enable, disable and relay.</summary>
static class RelayVerbs
{
    static readonly Column<RelayView>[] RelayColumns =
    [
        new("BUCKET", relay => relay.Bucket),
        new("STATE", relay => !relay.IsEnabled ? "disabled" : relay.IsOpen ? "open" : "by grant"),
        new("USED", relay => Units.Bytes(relay.UsedBytes), Right: true),
        new("QUOTA", relay => Units.Bytes(relay.QuotaBytes), Right: true),
        new("SPACE SIZE", relay => Units.Bytes(relay.SpaceBytes), Right: true),
        new("CREATIONS", relay => relay.IsOpen ? $"{relay.CreationsPerHour}/h" : "-", Right: true),
    ];

    public static Command[] Build(CliContext context) =>
    [
        Enable(context), Disable(context),
        Verb.Group("relay", "Inspect the relays of this network, and delete spaces", List(context), Remove(context)),
    ];

    static Argument<string> BucketArgument() => new("bucket") { Description = "the relay's bucket" };

    static Command Enable(CliContext context)
    {
        var bucket = new Argument<string>("bucket") { Description = "a new or empty bucket, or that of a relay" };
        var quota = SizeOption.Create("--quota", "the most that all its spaces may store");
        quota.Required = true;
        var open = new Option<bool>("--open") { Description = "let anybody create spaces, without a presigned URL" };
        var size = SizeOption.Create("--space-size", "the limit of one space, at least 1MiB (default: 256MiB)");
        var creations = new Option<int?>("--creations")
        {
            Description = "with --open, the new spaces per hour for each address and server "
                + $"(default: {SpaceRelaySettings.CreationsDefault})",
        };
        const string What = "Let a bucket relay private spaces, or replace all of its settings";
        return Verb.Ask(context, "enable", What, async (parsed, admin, print, cancel) =>
        {
            if (parsed.GetValue(creations) is not null && !parsed.GetValue(open))
                throw new CliException(ExitCode.Usage, "Usage", "--creations limits only an open relay", "add --open");
            if (parsed.GetValue(size) is < SpaceRelaySettings.SpaceBytesMin or > SpaceRelaySettings.SpaceBytesMax)
                throw new CliException(ExitCode.Usage, "Size", "--space-size must be 1MiB to 1TiB", "try 256MiB");
            var route = RelayRoutes.Enable.With(RelayRoutes.Bucket, parsed.GetValue(bucket))
                .With(RelayRoutes.Quota, parsed.GetValue(quota)).With(RelayRoutes.Open, parsed.GetValue(open))
                .With(RelayRoutes.SpaceBytes, parsed.GetValue(size))
                .With(RelayRoutes.Creations, parsed.GetValue(creations));
            print.Line(await admin.CallAsync(route, cancel), RelayJson.Default.RelayView, static relay
                => $"{relay.Bucket} relays up to {Units.Bytes(relay.QuotaBytes)} of private spaces, "
                    + $"{Units.Bytes(relay.SpaceBytes)} each; "
                    + (relay.IsOpen ? "anybody may create one" : "creating one needs a presigned URL"));
        }, bucket, quota, open, size, creations);
    }

    static Command Disable(CliContext context)
    {
        var bucket = BucketArgument();
        var unprotect = new Option<bool>("--unprotect")
        { Description = "make it an ordinary bucket, which can be emptied; its spaces can never be served again" };
        const string What = "Stop serving a bucket's private spaces, and keep their data";
        return Verb.Ask(context, "disable", What, async (parsed, admin, print, cancel) =>
        {
            var isFinal = parsed.GetValue(unprotect);
            var route = RelayRoutes.Disable.With(RelayRoutes.Bucket, parsed.GetValue(bucket))
                .With(RelayRoutes.Unprotect, isFinal);
            print.Line(await admin.CallAsync(route, cancel), RelayJson.Default.RelayView, relay
                => $"{relay.Bucket} {(isFinal ? "is an ordinary bucket" : "is disabled")}, "
                    + $"and still has {Units.Bytes(relay.UsedBytes)}");
        }, bucket, unprotect);
    }

    static Command List(CliContext context)
    {
        var bucket = new Argument<string?>("bucket")
        { Description = "list its spaces, the largest first", Arity = ArgumentArity.ZeroOrOne };
        return Verb.Ask(context, "ls", "List the relays, or the spaces of one", async (parsed, admin, print, cancel) =>
        {
            if (parsed.GetValue(bucket) is not { } name)
            {
                var relays = await admin.CallAsync(RelayRoutes.List, cancel);
                print.List(relays.Items, RelayJson.Default.RelayView, RelayColumns);
                return;
            }
            var (route, spaces) = (RelayRoutes.Spaces.With(RelayRoutes.Bucket, name), new List<SpaceView>());
            for (var after = ""; after is not null;)
            {
                var page = await admin.CallAsync(route.With(RelayRoutes.After, after), cancel);
                spaces.AddRange(page.Items);
                after = page.Next;
            }
            print.List([.. spaces.OrderByDescending(static space => space.UsedBytes)], RelayJson.Default.SpaceView,
                new("DIGEST", space => space.Digest), new("USED", space => Units.Bytes(space.UsedBytes), Right: true),
                new("ENTRIES", space => $"{space.Entries}", Right: true),
                new("CHANGED", space => print.Time(space.Changed)));
        }, bucket);
    }

    static Command Remove(CliContext context)
    {
        var bucket = BucketArgument();
        var space = new Argument<string>("space")
        { Description = "its digest from `quil private relay ls`, or its id" };
        return Verb.Ask(context, "rm", "Delete a space for all its members", async (parsed, admin, print, cancel) =>
        {
            var route = RelayRoutes.Remove.With(RelayRoutes.Bucket, parsed.GetValue(bucket))
                .With(RelayRoutes.Space, parsed.GetValue(space));
            print.Line(await admin.CallAsync(route, cancel), RelayJson.Default.SpaceView,
                static removed => $"deleted the space {removed.Digest}, which had {Units.Bytes(removed.UsedBytes)}");
        }, bucket, space);
    }
}

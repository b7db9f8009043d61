using System.Text;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class AppRegistryTests : RegistryTest
{
    [Fact]
    public void Nodes_learn_the_sites_of_replaced_versions_except_private_ones()
    {
        foreach (var name in (string[])["private", "a", "a", "b"])
            Deploy(Shop with { Http = new(name != "private", [], []), Site = new() { Bucket = "www", Prefix = name } });
        Assert.Equal("a", Assert.Single(Live().EarlierSites).Site.Prefix);
        Change(AppCalls.Rollback("shop"));
        Assert.Equal("b", Assert.Single(Live().EarlierSites).Site.Prefix);
    }

    [Theory]
    [InlineData("www", "/api/*", 1)]
    [InlineData("www", "/members/*", 0)]
    [InlineData(null, "/api/*", 0)]
    public void A_replaced_site_is_withdrawn_if_a_route_is_removed_or_its_prefix_narrowed(
        string? prefix, string route, int kept)
    {
        Deploy(Shop with { Http = new(true, [], [route]), Site = new() { Bucket = "files", Prefix = prefix } });
        Deploy(Shop with { Http = new(true, [], ["/api/*"]), Site = new() { Bucket = "files", Prefix = "www2" } });
        Assert.Equal(kept, Live().EarlierSites.Count);
    }

    [Fact]
    public void A_rollback_restores_settings_keeps_secrets_and_skips_a_version_that_was_rolled_back()
    {
        Deploy(Shop with { WarmUp = "/good" });
        Refused(AppRows.NoSuchVersion, AppCalls.Rollback("shop"));
        Deploy(Shop);
        Change(AppCalls.SetSecret("shop", "TOKEN", "abc"));
        Change(AppCalls.Rollback("shop"));
        Assert.Equal(3, Deploy(Shop).App.Version);
        Change(AppCalls.Rollback("shop"));
        Assert.Equal((1, "/good", "abc"), (Live().Version, Live().Manifest.WarmUp, Live().Secrets["TOKEN"]));
        Assert.Equal(2, Change(AppCalls.Rollback("shop", 2)).App.Version);
    }

    [Fact]
    public void A_check_and_a_deploy_that_fails_late_write_nothing()
    {
        var manifest = ShopWith(new AppBinding("Q", BindingKind.Queue, "orders"));
        Refused(AppCalls.CheckPassed, AppCalls.Check(manifest));
        Refused(Refusal.Invalid, AppCalls.Deploy(manifest with { Triggers = [new(TriggerKind.Schedule, "often")] }));
        Assert.Equal("created the queue orders", Assert.Single(Deploy(manifest).Notes));
        Assert.Empty(Deploy(manifest).Notes);
    }

    [Fact]
    public void Of_concurrent_conditional_deploys_exactly_one_succeeds()
    {
        Assert.Equal(["", AppCalls.AppExists, AppCalls.AppExists], Race(new() { MustBeNew = true }));
        Assert.Equal(["", AppCalls.RevisionChanged, AppCalls.RevisionChanged],
            Race(new() { ExpectedRevision = Live().Revision }));
        Assert.Equal(["", "", ""], Race(new()));
        Assert.Equal(5, Live().Version);

        List<string> Race(DeployOptions options)
        {
            var codes = new List<string>();
            foreach (var node in World.Nodes)
                node.Submit(AppCalls.Deploy(Shop, null, options), answer => codes.Add(answer.Code));
            World.Run(10, () => codes.Count == 3);
            return [.. codes.Order(StringComparer.Ordinal)];
        }
    }

    [Fact]
    public void A_host_has_one_owner_even_after_a_rollback()
    {
        var withHost = Shop with { Http = new(true, ["shop.example"], []) };
        Deploy(withHost);
        Deploy(withHost);
        Refused(AppCalls.Conflict, AppCalls.Deploy(withHost with { Name = "other" }));
        Deploy(Shop);
        Deploy(withHost with { Name = "other" });
        Assert.Contains("'other'", Refused(AppCalls.Conflict, AppCalls.Rollback("shop")));
        Change(AppCalls.Remove("other", withData: false));
        Assert.Equal(2, Change(AppCalls.Rollback("shop")).App.Version);
    }

    [Fact]
    public void A_recreated_app_inherits_nothing()
    {
        Deploy(Shop);
        Change(AppCalls.SetSecret("shop", "TOKEN", "abc"));
        Change(AppCalls.SetDisabled("shop", true));
        Assert.True(Deploy(Shop).App.IsDisabled);
        var old = Live();
        Change(AppCalls.Remove("shop", withData: false));
        Deploy(ShopWith(new AppBinding("Q", BindingKind.Queue, "orders")));

        Assert.Equal((1, false, 0), (Live().Version, Live().IsDisabled, Live().Secrets.Count));
        Assert.NotEqual(old.Serial, Live().Serial);
        Assert.NotEqual(old.User.UserId, Live().User.UserId);
        var send = Use("sqs", "app-shop").CallOf("SendMessage", new { QueueUrl = "orders", MessageBody = "a" });
        Refused(Refusal.Denied, send with { UserSerial = old.User.Serial });
    }

    [Fact]
    public void Old_versions_stay_while_they_are_live_published_running_or_needed_for_receipts()
    {
        Deploy(Shop);
        Use("lambda").Do("PublishVersion", new { FunctionName = "shop" });
        for (var version = 2; version <= 24; version++)
            Deploy(Shop with { HasReceipts = version == 3 });
        Change(AppCalls.Rollback("shop", 2));
        Assert.Equal(Enumerable.Range(1, 24), Kept());
        SkipMinutes(21);
        Assert.Equal([1, 2, 3, .. Enumerable.Range(5, 20)], Kept());
        SkipMinutes(24 * 60);
        Assert.Equal([1, 2, .. Enumerable.Range(5, 20)], Kept());

        IEnumerable<int> Kept()
            => AppCalls.ReadDescription(Ask(AppCalls.Describe("shop"))).Versions.Select(version => version.Number);
    }

    [Fact]
    public void Secrets_are_validated_and_never_described()
    {
        Deploy(ShopWith(new AppBinding("Q", BindingKind.Queue, "orders")));
        foreach (var call in new[] { AppCalls.SetSecret("shop", "A", "hunter2"), AppCalls.Describe("shop") })
            Assert.DoesNotContain("hunter2", Encoding.UTF8.GetString(Ask(call).Output));
        Assert.DoesNotContain("hunter2", Refused(Refusal.Invalid, AppCalls.SetSecret("shop", "A=hunter2", "")));
        Refused(Refusal.Invalid, AppCalls.SetSecret("shop", "Q", "a"));
        Refused(Refusal.OverLimit, AppCalls.SetSecret("shop", "B", new string('a', AppSecrets.BytesMax)));
        Change(AppCalls.SetSecret("shop", "A", null));
        Refused(AppSecrets.NoSuchSecret, AppCalls.SetSecret("shop", "A", null));
    }

    [Fact]
    public void A_change_wakes_every_watcher_with_only_that_app()
    {
        Deploy(Shop with { Name = "other" });
        var (revision, seen) = (Deploy(Shop).App.Revision, new List<AppChanges>());
        foreach (var node in World.Nodes)
            node.Submit(AppCalls.Watch(revision), answer => seen.Add(AppCalls.ReadChanges(answer)));
        World.Run(5);
        Assert.Empty(seen);
        Change(AppCalls.SetDisabled("shop", true));
        World.Run(1);
        Assert.Equal(3, seen.Count(changes => changes is { Changed: [{ IsDisabled: true }], Names: null }));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1_000_000)]
    public void A_watcher_that_is_behind_or_ahead_of_a_restored_table_converges_in_pages(long ahead)
    {
        var (revision, known, pages) = (Deploy(Shop).App.Revision + ahead, new HashSet<string> { "shop" }, 0);
        var names = Enumerable.Range(0, 8).Select(number => $"large{number}").ToHashSet();
        foreach (var name in names)
            Deploy(Shop with { Name = name, Vars = new Dictionary<string, string> { ["A"] = new('a', 250_000) } });
        Change(AppCalls.Remove("shop", withData: false));

        for (var hasMore = true; hasMore; pages++)
        {
            var changes = AppCalls.ReadChanges(Ask(AppCalls.Watch(revision)));
            known.UnionWith(changes.Changed.Select(app => app.Name));
            known.IntersectWith(changes.Names ?? known);
            (revision, hasMore) = (changes.Revision, changes.HasMore);
        }
        Assert.Equal(names, known);
        Assert.Equal(2, pages);
        var first = AppCalls.ReadPage(Ask(AppCalls.List()));
        Assert.Equal(8, first.Apps.Count + AppCalls.ReadPage(Ask(AppCalls.List(first.Next))).Apps.Count);
    }

    [Fact]
    public void Files_cannot_be_deleted_during_an_upload_or_before_every_manifest_is_marked()
    {
        var lease = AppCalls.Read<UploadLease>(Ask(FileCleanup.BeginUpload()));
        Refused(AppCalls.Conflict, FileCleanup.BeginDeletion(0, []));
        Change(AppCalls.Deploy(Shop, lease: lease.Id));
        Refused(AppCalls.Conflict, FileCleanup.BeginDeletion(0, []));

        var abandoned = AppCalls.Read<UploadLease>(Ask(FileCleanup.BeginUpload()));
        SkipMinutes(7 * 60);
        Ask(FileCleanup.BeginDeletion(AppCalls.Read<FileReferences>(Ask(FileCleanup.Mark(0))).Cursor, [])).Open();
        Refused(AppCalls.Conflict, AppCalls.Deploy(Shop, lease: abandoned.Id));
    }

    [Fact]
    public void An_invalid_setting_is_refused_by_its_key()
    {
        (string Key, AppManifest Manifest)[] cases =
        [
            ("name", Shop with { Name = "Shop" }), ("name", Shop with { Name = new('a', 61) }),
            ("main", Shop with { Main = "../index.js" }), ("main", Shop with { Main = "index.py" }),
            ("main or site", Shop with { Main = null }),
            ("site.folder", Shop with { Site = new() { Folder = "." } }),
            ("site.bucket", Shop with { Site = new() { Bucket = AppNames.Bucket } }),
            ("http.hosts", Shop with { Http = new(true, ["other.localhost"], []) }),
            ("http.hosts", Shop with { Http = new(true, ["127.0.0.1"], []) }),
            ("http.routes", Shop with { Http = new(true, [], ["api"]) }),
            ("limits.time", Shop with { Limits = AppLimits.Default with { Time = TimeSpan.FromHours(1) } }),
            ("triggers.bucket", Shop with { Triggers = [new(TriggerKind.Bucket, AppNames.Bucket)] }),
            ("triggers.queue", Shop with { Triggers = [new(TriggerKind.Queue, "app-other-dead")] }),
            ("A.bucket", Bound(BindingKind.Bucket, AppNames.Bucket)), ("A.bucket", Bound(BindingKind.Bucket, "quil*")),
            ("A.prefix", Bound(BindingKind.Bucket, "photos", "a*/")), ("A.graph", Bound(BindingKind.Graph, "urn:*")),
            ("A.queue", Bound(BindingKind.Queue, "app-an-other-actors.fifo")),
            ("A.queue", Bound(BindingKind.Queue, "x/app-other-events")),
            ("A.topic", Bound(BindingKind.Topic, "a/#/b")), ("bindings.A", Bound(BindingKind.Key, "missing")),
        ];
        Assert.All(cases, one => Assert.Contains(one.Key, Refused(Refusal.Invalid, AppCalls.Deploy(one.Manifest))));

        static AppManifest Bound(BindingKind kind, string target, string prefix = "")
            => ShopWith(new AppBinding("A", kind, target, prefix));
    }
}

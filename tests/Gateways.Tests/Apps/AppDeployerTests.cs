using System.Text;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Gateways.Files;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Tests.Shared;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class AppDeployerTests
{
    static readonly AppManifest Shop = new() { Name = "shop", Main = "index.js" };
    static readonly AppManifest Site = new() { Name = "site", Site = new() { Folder = "." } };
    static readonly byte[] Script = TestZip.Of(("index.js", "code"));

    [Fact]
    public async Task Code_and_site_are_separated_and_hidden_files_are_left_out()
    {
        await using var rig = new DeployRig();
        var zip = TestZip.Build(zip =>
        {
            zip.Add("index.ts", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("é")]);
            foreach (var path in "lib/a.js a.d.ts node_modules/a.js www/b.js www/.env www/.well-known/c".Split(' '))
                zip.Add(path, []);
        });
        var update = await rig.DeployAsync(Shop with { Main = "index.ts", Site = new() { Folder = "www" } }, zip);
        Assert.Equal(["index.ts", "lib/a.js"], update.Manifest.Code.Select(file => file.Path));
        Assert.Equal("stripped é"u8.ToArray(), await rig.Files.ReadAsync(update.Manifest.Code[0], default));
        var index = await rig.Files.ReadIndexAsync(update.Manifest.Site!.Index!, default);
        Assert.Equal([".well-known/c", "b.js"], index.Select(file => file.Path));
    }

    [Fact]
    public async Task A_deploy_that_fails_a_check_stores_nothing()
    {
        await using var rig = new DeployRig();
        var valid = Shop with { Bindings = [new("B", BindingKind.Bucket, "photos")] };
        (string, AppManifest)[] cases =
        [
            ("it has index.js", valid with { Main = "Index.js" }),
            ("missing or empty", valid with { Site = new() { Folder = "www" } }),
            ("does not export queue", valid with { Triggers = [new(TriggerKind.Queue, "orders")] }),
            ("does not export scheduled", valid with { Triggers = [new(TriggerKind.Schedule, "0 3 * * *")] }),
            ("does not export Cart", valid with { Bindings = [new("C", BindingKind.Actor, "Cart")] }),
        ];
        foreach (var (message, manifest) in cases)
            Assert.Contains(message, (await RefusalOfAsync(rig, manifest, Script)).Message);
        Assert.Equal((0, 0), (rig.Rows.Count, ((BucketList)rig.Store.Answer(new ListBuckets())).Items.Count));
        Assert.Equal("created the bucket photos", Assert.Single((await rig.DeployAsync(valid, Script)).Notes));
    }

    [Fact]
    public async Task A_large_site_takes_no_room_in_the_table_and_only_changed_files_are_uploaded()
    {
        await using var rig = new DeployRig();
        var pages = Enumerable.Range(0, Tier.Count(fast: 200, all: 10_000, soak: 40_000))
            .Select(number => ($"{number}.html", $"page {number}")).ToArray();
        await rig.DeployAsync(Site, TestZip.Of(pages));
        var uploads = 0;
        rig.Store.Change = answer =>
        {
            uploads += answer is ObjectStored ? 1 : 0;
            return answer;
        };
        var update = await rig.DeployAsync(Site, TestZip.Of([.. pages, ("new.html", "new")]));
        await rig.SweepAsync();

        Assert.Equal((2, 2), (uploads, rig.Sweeps.Count));
        Assert.InRange(rig.Rows.Bytes, 1, 10_000);
        foreach (var file in await rig.Files.ReadIndexAsync(update.Manifest.Site!.Index!, default))
            Assert.Equal(file.Size, (await rig.Files.ReadAsync(file, default)).Length);
    }

    [Fact]
    public async Task A_full_disk_leaves_the_live_version_and_does_not_block_the_sweep()
    {
        await using var rig = new DeployRig();
        await rig.DeployAsync(Shop, Script);
        rig.Store.Fault = message => message is StoreBlock ? new FilesFailed(FilesError.DiskFull, "disk full") : null;
        Assert.Contains("disk full", (await RefusalOfAsync(rig, Shop, TestZip.Of(("index.js", "new")))).Message);
        Assert.Equal(1, AppCalls.ReadUpdate(rig.Ask(AppCalls.Remove("shop", false))).App.Version);
        await rig.SweepAsync();
        Assert.Empty(await rig.Files.ListAsync("", default));
    }

    [Fact]
    public async Task A_deploy_whose_response_is_lost_creates_one_version()
    {
        await using var rig = new DeployRig();
        var attempts = 0;
        rig.Reply = (call, answer)
            => call.Action == nameof(AppCalls.Deploy) && ++attempts == 1 ? RequestExecutor.OutcomeUnknown : answer;
        Assert.Equal((1, 2), ((await rig.DeployAsync(Shop, Script)).App.LastVersion, attempts));
    }

    [Fact]
    public async Task A_deploy_without_an_archive_can_use_only_the_files_of_the_live_version()
    {
        await using var rig = new DeployRig();
        var manifest = (await rig.DeployAsync(Shop, Script)).Manifest;
        Assert.Equal(2, (await rig.DeployAsync(manifest with { WarmUp = "/" }, null)).App.Version);
        Assert.Equal(AppCalls.RevisionChanged, (await RefusalOfAsync(rig, manifest with { Name = "b" }, null)).Code);
    }

    [Fact]
    public async Task The_sweep_keeps_shared_files_older_versions_and_function_archives()
    {
        await using var rig = new DeployRig();
        var function = Shop with { Function = new("nodejs22.x", "index.handler", "none", "", new("", "", 0)) };
        await rig.DeployAsync(function, Script);
        await rig.DeployAsync(Shop, TestZip.Of(("index.js", "new")));
        var kept = await rig.Files.ListAsync("", default);
        await rig.DeployAsync(Site, TestZip.Of(("shared.js", "code"), ("own.html", "own")));
        rig.Ask(AppCalls.Remove("site", false)).Open();
        await rig.SweepAsync();
        Assert.Equal(3, kept.Count);
        Assert.Equal(kept, await rig.Files.ListAsync("", default));
    }

    [Fact]
    public async Task A_delayed_deletion_spares_a_file_that_was_deployed_again()
    {
        await using var rig = new DeployRig();
        await rig.DeployAsync(Shop, Script);
        rig.Ask(AppCalls.Remove("shop", false)).Open();
        DeleteObject? delayed = null;
        rig.Store.Fault = message
            => (delayed = message as DeleteObject) is null ? null : new FilesFailed(FilesError.DiskFull, "");
        await Assert.ThrowsAsync<FilesException>(() => rig.SweepAsync());
        rig.Store.Fault = null;

        var update = await rig.DeployAsync(Shop, Script);
        rig.Store.Answer(delayed!);
        Assert.Equal("code"u8.ToArray(), await rig.Files.ReadAsync(update.Manifest.Code[0], default));
    }

    static Task<Refusal> RefusalOfAsync(DeployRig rig, AppManifest manifest, byte[]? zip)
        => Assert.ThrowsAsync<Refusal>(() => rig.DeployAsync(manifest, zip));
}

using System.Text.Json;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Routes;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class ProcessDeployerTests
{
    static readonly byte[] Content = [.. Enumerable.Range(0, 200_000).Select(i => (byte)(i % 251))];
    static readonly AppFile Archive = AppFiles.Describe("app.tar.gz", Content);
    static readonly ProcessBuild Build = new("shop", new() { Web = "./server", Archives = [Archive] });

    [Fact]
    public async Task An_archive_is_uploaded_once_and_kept_while_any_app_uses_it()
    {
        await using var rig = new DeployRig();
        await DeployAsync(rig, Build, Content);
        await DeployAsync(rig, Build with { Name = "copy" }, null);
        await rig.Deployer.RemoveAsync(IAppObjects.Root, "shop", withData: false, default);
        await rig.SweepAsync();
        using var read = new MemoryStream();
        await new AppArchives(rig.Files).ReadAsync(Archive, stream => stream.CopyToAsync(read), default);
        Assert.Equal(Content, read.ToArray());

        await rig.Deployer.RemoveAsync(IAppObjects.Root, "copy", withData: false, default);
        await rig.SweepAsync();
        Assert.Equal([Archive], await rig.Files.MissingAsync([Archive], default));
        await Assert.ThrowsAsync<Refusal>(
            () => new AppArchives(rig.Files).ReadAsync(Archive, _ => Task.CompletedTask, default));
    }

    [Fact]
    public async Task An_absent_or_altered_archive_stores_nothing_and_creates_no_app()
    {
        await using var rig = new DeployRig();
        foreach (var content in (byte[]?[])[null, [], Content[..^1], [.. Content, 0], [1, .. Content[1..]]])
        {
            var refusal = await Assert.ThrowsAsync<Refusal>(() => DeployAsync(rig, Build, content));
            Assert.Contains(Archive.Path, refusal.Message);
        }
        Assert.Empty(await rig.Files.ListAsync("", default));
        Assert.Equal(AppRows.NoSuchApp, rig.Ask(AppCalls.Get("shop")).Code);
    }

    [Theory]
    [InlineData("""{"web":"a","runtimes":[{"name":"node","version":"","packages":[]}]}""", true)]
    [InlineData("""{"workers":{"a":null}}""", false)]
    [InlineData("""{"image":{}}""", false)]
    [InlineData("""{"web":"a","runtimes":[{}]}""", false)]
    public void A_build_with_absent_values_is_recognized(string process, bool isComplete)
    {
        var json = $$"""{"name":"shop","process":{{process}}}""";
        Assert.Equal(isComplete, JsonSerializer.Deserialize(json, ProcessBuildJson.Default.ProcessBuild)!.IsComplete());
    }

    static async Task DeployAsync(DeployRig rig, ProcessBuild build, byte[]? upload)
    {
        var parts = new Queue<UploadPart>(upload is null ? [] : [new(Archive.Sha256, new MemoryStream(upload))]);
        var manifest = await rig.Processes.ResolveAsync(build, _ => Task.FromResult(true), default);
        await rig.Processes.DeployAsync(IAppObjects.Root, manifest, new(),
            () => Task.FromResult(parts.TryDequeue(out var part) ? part : null), default);
    }
}

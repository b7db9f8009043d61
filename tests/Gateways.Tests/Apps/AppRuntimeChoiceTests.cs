using System.Text.Json;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class AppRuntimeChoiceTests
{
    static readonly AppManifest Shop = new() { Name = "shop", Main = "index.js" };
    static readonly byte[] Script = TestZip.Of(("index.js", "code"));

    [Fact]
    public async Task Only_an_upload_of_code_changes_the_runtime()
    {
        await using var rig = new DeployRig();
        var old = (await rig.DeployAsync(Shop with { Runtime = 1 }, Script)).Manifest;
        Assert.DoesNotContain("Runtime", JsonSerializer.Serialize(old, AppJson.Default.AppManifest));
        Assert.Null((await rig.Deployer.SetSecretAsync(IAppObjects.Root, "shop", "A", "b", default)).Manifest.Runtime);
        Assert.Null((await rig.DeployAsync(old with { Limits = AppLimits.Highest }, zip: null)).Manifest.Runtime);
        Assert.Null((await rig.DeployAsync(Shop with { Runtime = 1 }, Script)).Manifest.Runtime);

        var update = await rig.DeployAsync(Shop, Script);
        Assert.Contains("moved from runtime 1 to 2", Assert.Single(update.Notes));
        Assert.Equal(2, (await rig.DeployAsync(update.Manifest, zip: null)).Manifest.Runtime);
        Assert.Null((await rig.Deployer.RollbackAsync(IAppObjects.Root, "shop", 1, default)).Manifest.Runtime);
    }
}

using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Host.Tests.Ui;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class GalleryTests(FaultNetwork network) : FaultTest(network)
{
    [ChromiumFact]
    public async Task A_browser_uses_the_gallery_while_a_node_is_killed()
    {
        await using var app = await TestApp.FromSampleAsync(Network, "gallery", "gallery");
        await app.DeployAsync();
        string[] arguments =
        [
            Checkout.PathOf("tests/Cli.Tests/Apps/gallery.mjs"), ChromiumFactAttribute.Playwright,
            ChromiumFactAttribute.Browser!, app.Url(0), app.Url(1), app.Url(2),
        ];
        using var browser = Process.Start(new ProcessStartInfo("node", arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        try
        {
            var errors = browser.StandardError.ReadToEndAsync();
            if (await browser.StandardOutput.ReadLineAsync().WaitAsync(Hang.Limit * 2) == "kill")
                await Network.KillAsync(0);
            browser.StandardInput.Close();
            await browser.WaitForExitAsync().WaitAsync(Hang.Limit * 2);
            Assert.True(browser.ExitCode == 0, await errors);
        }
        finally
        {
            browser.Kill(entireProcessTree: true);
        }
    }
}

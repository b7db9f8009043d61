using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Host.Tests.Ui;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class BrowserFaultTests(FaultNetwork network) : FaultTest(network)
{
    const string ChatPage = """
        <!doctype html>
        <form><label>Message <input></label></form>
        <script>
          let socket;
          function connect() {
            socket = new WebSocket(`ws://${location.host}/chat`);
            socket.onmessage = ({ data }) => document.body.appendChild(document.createElement("p")).append(data);
            socket.onclose = () => setTimeout(connect, 200);
          }
          document.forms[0].onsubmit = event => {
            event.preventDefault();
            socket.send(event.target[0].value);
          };
          connect();
        </script>
        """;

    [ChromiumFact]
    public async Task A_browser_uses_the_gallery_while_a_node_is_killed()
    {
        await using var app = await TestApp.FromSampleAsync(Network, "gallery", "gallery");
        await app.DeployAsync();
        await BrowseAsync("gallery.mjs", killed: 0, [app.Url(0), app.Url(1), app.Url(2)]);
    }

    [ProcessBrowserSoakFact]
    public async Task Browsers_chat_over_WebSockets_while_the_node_of_the_app_is_killed()
    {
        await using var app = new TestApp(Network, "chat-room")
            .WriteServer(ProcessHttpTests.Server, "site.folder = public").Write("public/index.html", ChatPage);
        await app.DeployAsync();
        var host = Assert.Single(await app.WebNodesAsync());
        await BrowseAsync("websocket-chat.mjs", host, [app.Url((host + 1) % 3), app.Url((host + 2) % 3)]);
    }

    async Task BrowseAsync(string script, int killed, string[] urls)
    {
        string[] arguments =
        [
            Checkout.PathOf($"tests/Cli.Tests/Apps/{script}"), ChromiumFactAttribute.Playwright,
            ChromiumFactAttribute.Browser!, .. urls,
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
                await Network.KillAsync(killed);
            browser.StandardInput.Close();
            await browser.WaitForExitAsync().WaitAsync(Hang.Limit * 2);
            Assert.True(browser.ExitCode == 0, await errors);
        }
        finally
        {
            browser.Kill(entireProcessTree: true);
        }
    }

    sealed class ProcessBrowserSoakFactAttribute : FactAttribute
    {
        public ProcessBrowserSoakFactAttribute() => Skip = Up.SoakFactAttribute.SkipReason
            ?? new ChromiumFactAttribute().Skip ?? ProcessFactAttribute.SkipReason("node");
    }
}

using System.Diagnostics;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Trait("speed", "slow")]
public sealed class PackagedToolTests : IDisposable
{
    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    string ToolFolder => Path.Combine(_folder, "tool");

    string Home => Path.Combine(_folder, "home");

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [JavaScriptFact]
    public async Task The_installed_tool_deploys_and_serves_JavaScript_without_the_checkout_or_npm()
    {
        await InstallAsync();
        var layout = RealNodes.FreeLayout(Home, 1);
        using var up = Process.Start(Quil("up", "--nodes", "1", "--base-port", $"{layout.BasePort}"))!;
        up.BeginOutputReadLine();
        try
        {
            await Tool.RunAsync(Quil("app", "new", "hello"));
            await Eventually.TrueAsync(IsReadyAsync);
            await Tool.RunAsync(Quil("app", "deploy", "hello"));
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Hang.Limit };
            http.DefaultRequestHeaders.Host = "hello.localhost";
            Assert.Equal("Hello, world!\n", await http.GetStringAsync($"http://127.0.0.1:{layout.Nodes[0].AppsPort}"));
            await Tool.RunAsync(Quil("stop"));
        }
        finally
        {
            up.Kill(entireProcessTree: true);
            await up.WaitForExitAsync();
        }
    }

    async Task InstallAsync()
    {
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;
        await Tool.RunAsync("dotnet", "pack", Checkout.PathOf("src/Cli"), "-c", configuration, "--no-build",
            "--disable-build-servers", "-o", _folder, $"-p:PublishDir={_folder}/publish/");
        await Tool.RunAsync("dotnet", "tool", "install", "quil", "--source", _folder, "--tool-path", ToolFolder);
    }

    async Task<bool> IsReadyAsync()
    {
        var start = Quil("status", "--node", "n1");
        start.RedirectStandardError = true;
        using var status = Process.Start(start)!;
        return (await status.StandardOutput.ReadToEndAsync()).Contains(" ready", StringComparison.Ordinal);
    }

    ProcessStartInfo Quil(params string[] arguments) => new(Path.Combine(ToolFolder, "quil"), arguments)
    {
        WorkingDirectory = _folder,
        RedirectStandardOutput = true,
        Environment =
        {
            ["PATH"] = ToolFolder,
            ["QUIL_HOME"] = Home,
            ["DOTNET_ROOT"] = Path.GetFullPath("../../..", Path.GetDirectoryName(typeof(object).Assembly.Location)!),
        },
    };
}

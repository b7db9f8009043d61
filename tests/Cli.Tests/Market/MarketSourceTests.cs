using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Shell;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Market;

namespace QuilActors.Cli.Tests.Market;

public sealed class MarketSourceTests : IAsyncLifetime
{
    readonly string _root = Directory.CreateTempSubdirectory("quil-test-").FullName;
    WebApplication _server = null!;
    (int Status, string Text) _published;

    string Url => $"{_server.Urls.Single()}/market.json?signature=secret";

    public Task InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(http =>
        {
            http.Response.StatusCode = http.Request.Query["to"].Count > 0 ? 302 : _published.Status;
            http.Response.Headers.Location = http.Request.Query["to"];
            return http.Response.WriteAsync(_published.Text);
        });
        return _server.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _server.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_holder_takes_a_published_file_and_later_a_newer_one_of_the_same_market()
    {
        foreach (var port in (int[])[1, 2])
        {
            Publish("market", port);
            Assert.Equal(ExitCode.Ok, (await InitAsync(Url)).Exit);
            Assert.Equal(_published.Text, File.ReadAllText(Path.Combine(_root, "h1", MarketFile.Name)));
        }
        Publish("other", 2);
        Assert.Equal(ExitCode.Conflict, (await InitAsync(Url)).Exit);
    }

    [Theory]
    [InlineData(404, 1, "404")]
    [InlineData(200, 1, "a web page")]
    [InlineData(200, 100_000, "cannot be fetched")]
    public async Task A_bad_answer_is_named_without_the_query(int status, int length, string expected)
    {
        _published = (status, new string('<', length));
        var (_, error) = await InitAsync(Url);
        Assert.Contains(expected, error);
        Assert.DoesNotContain("secret", error);
        Assert.Empty(Directory.GetFileSystemEntries(_root));
    }

    [Theory]
    [InlineData("/market.json", ExitCode.Ok)]
    [InlineData("ftp://127.0.0.1/market.json", ExitCode.Unavailable)]
    public async Task A_redirect_is_followed_only_to_a_safe_URL(string target, int exit)
    {
        Publish("market", 1);
        Assert.Equal(exit, (await InitAsync($"{Url}&to={target}")).Exit);
    }

    [Fact]
    public async Task Another_scheme_is_refused()
        => Assert.Contains("https://", (await InitAsync(Url.Replace("http:", "ftp:"))).Error);

    void Publish(string market, int port)
    {
        var layout = new DevnetLayout(Path.Combine(_root, market), 1, 8600);
        DevnetSetup.Prepare(layout);
        var address = $"/ip4/127.0.0.1/tcp/{port}/p2p/{NodeKeys.PeerOf(layout.Nodes[0].KeyFile)}";
        Assert.True(Protocols.Peers.Multiaddr.TryParse(address, out var node));
        _published = (200, new MarketFile(GenesisSetup.Read(layout.GenesisFile), [node]).ToJson());
    }

    async Task<(int Exit, string Error)> InitAsync(string source)
    {
        using var error = new StringWriter();
        var exit = await CommandTree.RunAsync(new(TextWriter.Null, error, name => name == "QUIL_HOME" ? _root : null),
            ["holder", "init", "--market", source, "--size", "1GiB", "--price", "3"]);
        return (exit, error.ToString());
    }
}

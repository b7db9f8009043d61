using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Ledger;

namespace QuilActors.Cli.Tests.Token;

/// <summary>Against a server whose order is included at once, and final when it is asked about.</summary>
public sealed class TransferTests : IAsyncLifetime
{
    static readonly string Payee = CoinAddress.Format(default);

    readonly WebApplication _app;
    bool _isKnown, _isPaid;

    public TransferTests()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(http =>
        {
            var isPost = HttpMethods.IsPost(http.Request.Method);
            _isPaid |= isPost;
            return http.Response.WriteAsync(http.Request.Path == "/api/v1/token"
                ? $$"""{"isKnown":{{(_isKnown ? "true" : "false")}},"warning":"9 frames behind"}"""
                : $$"""{"id":7,"phase":"Done","reason":"","frame":5,"isFinal":{{(isPost ? "false" : "true")}}}""");
        });
    }

    public Task InitializeAsync() => _app.StartAsync();

    public async Task DisposeAsync() => await _app.DisposeAsync();

    [Theory]
    [InlineData(false, "", "--no-color", true, false)]
    [InlineData(false, "\n", "--quiet", true, false)]
    [InlineData(false, " Y\n", "--no-color", true, true)]
    [InlineData(false, "", "--yes", false, true)]
    [InlineData(false, null, "--no-color", false, true)]
    [InlineData(true, "", "--no-color", false, true)]
    public async Task Only_a_person_who_pays_an_unknown_address_is_asked(
        bool isKnown, string? typed, string flag, bool isAsked, bool isPaid)
    {
        _isKnown = isKnown;
        var (exit, text) = await RunAsync(typed, "transfer", Payee, "1", flag);
        Assert.Equal((isAsked, isPaid, isPaid), (text.Contains("[y/N]", StringComparison.Ordinal), _isPaid, exit == 0));
    }

    [Fact]
    public async Task A_mistyped_address_is_not_paid() => Assert.Equal(
        (ExitCode.Usage, false), ((await RunAsync(null, "transfer", "quil1p" + Payee[6..], "1")).Exit, _isPaid));

    [Theory]
    [InlineData(0u, ExitCode.Ok)]
    [InlineData(1u, ExitCode.Usage)]
    public async Task Only_an_address_of_the_node_s_chain_is_paid(uint chain, int exit) => Assert.Equal(
        (exit, exit == ExitCode.Ok),
        ((await RunAsync(null, "transfer", CoinAddress.Format(default, new ChainId(chain)), "1")).Exit, _isPaid));

    [Theory]
    [InlineData("claim", @"(?s)included +in frame 5, not final yet.*quil token wait 7")]
    [InlineData("merge --wait", "final +in frame 5")]
    [InlineData("wait 7", "final +in frame 5")]
    [InlineData("balance", "(?s)quil1.*9 frames behind")]
    public async Task The_output_says_how_far_it_can_be_relied_on(string command, string pattern)
        => Assert.Matches(pattern, (await RunAsync(null, command.Split(' '))).Text);

    /// <param name="typed">Null for a script.</param>
    async Task<(int Exit, string Text)> RunAsync(string? typed, params string[] arguments)
    {
        using var text = new StringWriter();
        using var input = new StringReader(typed ?? "");
        var context = new CliContext(text, text, _ => null) { Input = input, IsInteractive = typed is not null };
        var exit = await CommandTree.RunAsync(context, ["token", .. arguments, "--endpoint", _app.Urls.Single()]);
        return (exit, text.ToString());
    }
}

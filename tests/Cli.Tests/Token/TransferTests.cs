using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;

namespace QuilActors.Cli.Tests.Token;

/// <summary>Against a server whose order is included at once, and final when it is asked about.</summary>
public sealed class TransferTests : IAsyncLifetime
{
    static readonly Bytes32 Hex = new([.. Enumerable.Repeat((byte)7, 32)]);
    static readonly string Payee = CoinAddress.Format(Hex);

    readonly WebApplication _app;
    Bytes32 _known;
    bool _isPaid;

    public TransferTests()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(http =>
        {
            var isPost = HttpMethods.IsPost(http.Request.Method);
            _isPaid |= isPost;
            var isKnown = http.Request.Query["address"] == $"{_known}";
            return http.Response.WriteAsync(http.Request.Path == "/api/v1/token"
                ? $$"""{"isKnown":{{(isKnown ? "true" : "false")}},"warning":"9 frames behind"}"""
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
    [InlineData(false, null, "--no-color", false, false)]
    [InlineData(true, "", "--no-color", false, true)]
    public async Task Unknown_hex_digits_are_paid_only_with_the_user_s_agreement(
        bool isKnown, string? typed, string flag, bool isAsked, bool isPaid)
    {
        _known = isKnown ? Hex : default;
        var (exit, text) = await RunAsync(typed, "transfer", $"{Hex}", "1", flag);
        Assert.Equal((isAsked, isPaid, isPaid), (text.Contains("[y/N]", StringComparison.Ordinal), _isPaid, exit == 0));
    }

    [Fact]
    public async Task A_public_key_is_never_paid_and_the_refusal_names_its_address()
    {
        _known = ChainHashes.AddressOf(Hex);
        var (exit, text) = await RunAsync(null, "transfer", $"{Hex}", "1", "--yes");
        Assert.Equal((ExitCode.Usage, false), (exit, _isPaid));
        Assert.Contains(CoinAddress.Format(_known, default), text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_mistyped_address_is_not_paid() => Assert.Equal(
        (ExitCode.Usage, false), ((await RunAsync(null, "transfer", "quil1z" + Payee[6..], "1")).Exit, _isPaid));

    [Theory]
    [InlineData(0u, ExitCode.Ok)]
    [InlineData(1u, ExitCode.Usage)]
    public async Task Only_an_address_of_the_node_s_chain_is_paid(uint chain, int exit) => Assert.Equal(
        (exit, exit == ExitCode.Ok),
        ((await RunAsync(null, "transfer", CoinAddress.Format(Hex, new ChainId(chain)), "1")).Exit, _isPaid));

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

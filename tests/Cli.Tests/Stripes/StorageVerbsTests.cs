using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Admin;

namespace QuilActors.Cli.Tests.Stripes;

/// <summary>Against a server that gives scripted responses.</summary>
public sealed class StorageVerbsTests : IAsyncLifetime
{
    readonly WebApplication _app;
    readonly Queue<object> _responses = new();
    readonly List<string> _requests = [];

    public StorageVerbsTests()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _app = builder.Build();
        _app.Run(async http =>
        {
            if (!http.Request.Path.StartsWithSegments("/api/v1/storage", StringComparison.Ordinal, out var path))
                return;
            using var body = new StreamReader(http.Request.Body);
            _requests.Add($"{http.Request.Method} {path} {await body.ReadToEndAsync()}".Trim());
            var response = _responses.Dequeue();
            await http.Response.WriteAsync(JsonSerializer.Serialize(response, response.GetType(), StorageJson.Default));
        });
    }

    public Task InitializeAsync() => _app.StartAsync();

    public async Task DisposeAsync() => await _app.DisposeAsync();

    [Theory]
    [InlineData(true, ExitCode.Ok, "h1 is drained")]
    [InlineData(false, ExitCode.Conflict, "before it was drained")]
    public async Task A_drain_says_what_it_waits_for_and_succeeds_only_if_it_finishes(
        bool finishes, int exit, string expected)
    {
        var result = await RunAsync("drain H1",
            Status(HolderCondition.Draining) with { Work = [new(StorageWorkKind.Drain, "h1", 0, 0, "1 more holder")] },
            Status(finishes ? HolderCondition.Drained : HolderCondition.Healthy));

        Assert.Equal(exit, result.Exit);
        Assert.Matches($"(?s)1 more holder.*{expected}", result.Text);
    }

    [Fact]
    public async Task A_check_lists_unreadable_objects_without_their_control_characters()
    {
        var (exit, text) = await RunAsync("check", new StorageCheckView(
            Status(HolderCondition.Lost) with { UnreadableStripes = 1 }, [new("docs", "report\e[2J", null)], false));

        Assert.Equal(ExitCode.Integrity, exit);
        Assert.Contains("docs/report", text, StringComparison.Ordinal);
        Assert.DoesNotContain('\e', text);
    }

    [Theory]
    [InlineData("prune", false)]
    [InlineData("prune --yes", true)]
    public async Task Unknown_pieces_are_deleted_only_after_confirmation(string command, bool isDeleted)
    {
        var status = Status(HolderCondition.Healthy) with { UnknownPieces = 1200 };

        var (exit, _) = await RunAsync(command, status, status);

        Assert.Equal((isDeleted, isDeleted), (exit == ExitCode.Ok, _requests.Contains("DELETE /unknown-pieces")));
    }

    [Fact]
    public async Task A_size_is_read_in_any_case_and_a_wrong_one_is_named()
    {
        await RunAsync("add n2 --size 1.5kib", Status(HolderCondition.Healthy));
        var (exit, text) = await RunAsync("add n2 --size plenty");

        Assert.Equal("""POST /holders {"address":"n2","sizeBytes":1536}""", Assert.Single(_requests));
        Assert.Equal(ExitCode.Usage, exit);
        Assert.Contains("'plenty'", text, StringComparison.Ordinal);
    }

    static StorageStatusView Status(HolderCondition state)
        => new() { Code = "4/6", Steward = "n1", Holders = [new("h1", default, [], null, state, null, 100, 50, 2, 0)] };

    async Task<(int Exit, string Text)> RunAsync(string command, params object[] responses)
    {
        Array.ForEach(responses, _responses.Enqueue);
        using var text = new StringWriter();
        var exit = await CommandTree.RunAsync(new CliContext(text, text, _ => null),
            ["storage", .. command.Split(' '), "--endpoint", _app.Urls.Single()]);
        return (exit, text.ToString());
    }
}

using System.Text.Json.Nodes;
using QuilActors.Gateways.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Gateways.Tests.Apps;

public sealed class PendingFetchesTests
{
    static readonly DeployedApp App
        = new() { Serial = 1, Version = 1, Manifest = new() { Name = "shop" }, User = IAppObjects.Root };

    readonly TaskCompletionSource<GuestMessage> _response = new();
    readonly List<CancellationToken> _sent = [];
    readonly PendingFetches _fetches;

    public PendingFetchesTests() => _fetches = new((_, cancel) =>
    {
        _sent.Add(cancel);
        return _response.Task.WaitAsync(cancel);
    });

    [Fact]
    public async Task A_call_has_few_pending_requests_which_only_it_can_resume()
    {
        for (var slot = 1; slot <= PendingFetches.PerCallMax; slot++)
            Assert.Equal($"{slot}", (await AskAsync(new() { ["waitMs"] = 0 })).Text("pending"));
        var further = AskAsync(new() { ["waitMs"] = 0 });
        await Assert.ThrowsAsync<Refusal>(() => AskAsync(new() { ["resume"] = 1 }, "other"));
        _response.SetResult(GuestMessage.Of(new() { ["status"] = 200 }));
        Assert.Equal("200", (await further).Text("status"));
        Assert.Equal("200", (await AskAsync(new() { ["resume"] = 1 })).Text("status"));
        Assert.Equal(PendingFetches.PerCallMax + 1, _sent.Count);
    }

    [Fact]
    public async Task A_request_ends_when_it_is_aborted_or_its_call_ends()
    {
        using var call = new CancellationTokenSource();
        await AskAsync(new() { ["waitMs"] = 0 }, cancel: call.Token);
        await AskAsync(new() { ["waitMs"] = 0 }, cancel: call.Token);
        Assert.Empty((await AskAsync(new() { ["resume"] = 1, ["abort"] = true })).Names);
        Assert.Equal([true, false], _sent.Select(token => token.IsCancellationRequested));
        await call.CancelAsync();
        Assert.True(_sent[1].IsCancellationRequested);
        await Assert.ThrowsAsync<Refusal>(() => AskAsync(new() { ["resume"] = 2 }));
    }

    async Task<Input> AskAsync(JsonObject head, string callId = "own", CancellationToken cancel = default)
    {
        head["op"] = "fetch";
        return (await _fetches.RunAsync(new(App, GuestMessage.Of(head)) { CallId = callId }, cancel)).ParseHead();
    }
}

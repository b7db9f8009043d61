namespace QuilActors.Host.Tests.Interop;

/// <summary>Leaving and joining within the backoff of js-libp2p, spec p2p 12 I4 and 13.8.</summary>
[Collection("js")]
[Trait("net", "js")]
[Trait("speed", "slow")]
public sealed class RejoinInteropTests
{
    const string Topic = "qa/rejoin";
    const int Times = 20;

    /// <summary>Two minutes with QUIL_NIGHTLY=1.</summary>
    static readonly TimeSpan Restless = TimeSpan.FromSeconds(
        Environment.GetEnvironmentVariable("QUIL_NIGHTLY") == "1" ? 120 : 30);

    /// <summary>The PRUNE of a leaving node says 10 s; each side waits for them and two heartbeats.</summary>
    static readonly TimeSpan LinkedMax = TimeSpan.FromSeconds(20);

    [InteropTheory]
    [InlineData("v3")]
    [InlineData("v2")]
    public async Task S8_we_leave_and_join_twenty_times_and_are_in_the_mesh_after_the_backoff(string stack)
    {
        await using var js = await JsPeer.StartAsync(stack, "--topic", Topic, "--quiet");
        await using var node = new GossipNode(2, dial: js.Address);
        node.Join(Topic);
        await LinkedAsync(node, js);
        for (var i = 0; i < Times; i++)
        {
            node.Leave(Topic);
            node.Join(Topic);
            await node.TopicsAsync();
        }
        await LinkedAsync(node, js);
    }

    [InteropTheory]
    [InlineData("v3")]
    [InlineData("v2")]
    public async Task S8_js_leaves_and_joins_twenty_times_and_is_in_the_mesh_after_the_backoff(string stack)
    {
        await using var js = await JsPeer.StartAsync(stack, "--topic", Topic, "--quiet");
        await using var node = new GossipNode(2, dial: js.Address);
        node.Join(Topic);
        await LinkedAsync(node, js);
        for (var i = 0; i < Times; i++)
        {
            await js.CommandAsync(new { cmd = "unsubscribe", topic = Topic });
            await js.CommandAsync(new { cmd = "subscribe", topic = Topic });
        }
        await LinkedAsync(node, js);
    }

    /// <summary>Both stacks at once: most of it is waiting.</summary>
    [InteropFact]
    public Task I4_leaving_and_joining_all_the_time_never_costs_us_score()
        => Task.WhenAll(BeRestlessAsync("v3"), BeRestlessAsync("v2"));

    static async Task BeRestlessAsync(string stack)
    {
        await using var js = await JsPeer.StartAsync(stack, "--topic", Topic, "--quiet");
        await using var node = new GossipNode(2, dial: js.Address);
        node.Join(Topic);
        await LinkedAsync(node, js);
        using var ticks = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var end = DateTime.UtcNow + Restless; DateTime.UtcNow < end;)
        {
            node.Leave(Topic);
            await ticks.WaitForNextTickAsync();
            node.Join(Topic);
            await ticks.WaitForNextTickAsync();
            await ScoreAsync(node, js);
        }
        await LinkedAsync(node, js);
    }

    /// <summary>js's view of its peers; it must not think ill of us.</summary>
    static async Task<System.Text.Json.JsonElement> ScoreAsync(GossipNode node, JsPeer js)
    {
        await js.CommandAsync(new { cmd = "peers" });
        var told = js.Last("peers");
        var known = told.GetProperty("scores").TryGetProperty(node.Id.ToString(), out var given);
        var score = known ? given.GetDouble() : 0;
        Assert.True(score >= 0, $"js scores us {score}");
        return told;
    }

    /// <summary>Both meshes hold the other side, so no GRAFT is on its way that a PRUNE could cross, and nobody was
    /// charged.</summary>
    static async Task LinkedAsync(GossipNode node, JsPeer js)
    {
        using var ticks = new PeriodicTimer(TimeSpan.FromMilliseconds(200));
        for (var end = DateTime.UtcNow + LinkedMax; ;)
        {
            var told = await ScoreAsync(node, js);
            var theirs = told.GetProperty("mesh").TryGetProperty(Topic, out var mesh) && mesh.GetArrayLength() == 1;
            var list = await node.TopicsAsync();
            if (theirs && list.Items.Any(item => item.Topic == Topic && item.Mesh.Count == 1))
                break;
            Assert.True(DateTime.UtcNow < end, $"{string.Join(' ', list.Totals)}; js: {js.Said}");
            await ticks.WaitForNextTickAsync();
        }
        Assert.All((await node.ScoresAsync()).Items, item => Assert.True(item.Report.Score >= 0));
    }
}

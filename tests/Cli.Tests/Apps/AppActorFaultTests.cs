using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class AppActorFaultTests(FaultNetwork network) : FaultTest(network)
{
    const int AdditionsPerClient = 20;
    const string Queue = "tally-totals";

    const string Script = """
        export class Counter {
          constructor(ctx, env) { this.storage = ctx.storage; this.env = env; }
          async add() {
            const total = (await this.storage.get('total') ?? 0) + 1;
            await this.storage.put('total', total);
            await this.env.TOTALS.send(total);
            return total;
          }
        }
        export default {
          async fetch(request, env) { return Response.json(await env.COUNTERS.getByName('ann').add()); },
        };
        """;

    readonly ConcurrentBag<int> _totals = [];

    [Up.SoakFact("type npm")]
    public async Task N_additions_answer_1_to_N_and_send_N_messages_while_the_home_is_killed_and_cut_off()
    {
        await using var app = await TestApp.DeployAsync(Network, "tally", Script,
            $"limits.time = 2 m\nbindings.COUNTERS.actor = Counter\nbindings.TOTALS.queue = {Queue}");
        await AddAsync(app, 0);
        var trees = await Task.WhenAll(Network.Layout.Nodes.Select(
            node => Network.MustAsync("actor", "tree", "/user/os/apps", "--node", node.Name, "-o", "json")));
        var home = Array.FindIndex(trees, tree => tree.Contains("/tally/Counter/ann", StringComparison.Ordinal));
        Assert.InRange(home, 0, 2);
        int[] others = [(home + 1) % 3, (home + 2) % 3];

        await AddDuringAsync(app, others, () =>
        {
            Network.Partition($"n{home + 1}|n{others[0] + 1},n{others[1] + 1}");
            return Task.CompletedTask;
        });
        await Network.HealAsync();
        await AddAsync(app, home);
        await AddDuringAsync(app, others, () => Network.KillAsync(home));

        var expected = Enumerable.Range(1, 2 + (4 * AdditionsPerClient)).ToList();
        Assert.Equal(expected, _totals.Order());
        var messages = JsonNode.Parse(await Network.MustAsync(
            "queue", "peek", Queue, "--count", "100", "--node", $"n{others[0] + 1}", "-o", "json"))!["items"]!;
        Assert.Equal(expected.Select(total => $"{total}"), messages.AsArray().Select(one => $"{one!["body"]}"));
    }

    async Task AddAsync(TestApp app, int node) => _totals.Add((int)JsonNode.Parse(await app.GetAsync("/", node))!);

    /// <summary>The fault begins while the calls of two clients are under way.</summary>
    Task AddDuringAsync(TestApp app, int[] nodes, Func<Task> fault) => Task.WhenAll(nodes.Select(async node =>
    {
        for (var sent = 0; sent < AdditionsPerClient; sent++)
            await Task.WhenAll(AddAsync(app, node), node == nodes[0] && sent == 3 ? fault() : Task.CompletedTask);
    })).WaitAsync(Hang.Limit);
}

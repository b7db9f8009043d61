using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Protocols.Routes;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

public sealed class TriggerFaultTests(FaultNetwork network) : FaultTest(network)
{
    const int Uploads = 1_000;

    [Up.SoakFact("type npm")]
    public async Task A_thousand_uploads_are_all_handled_with_a_node_killed()
    {
        await using var app = await TestApp.DeployAsync(Network, "intake", """
            export default {
              async queue({ messages }, env) {
                const numbers = messages.map(({ body }) => body.Records[0].s3.object.key.slice('in/'.length));
                await env.DONE.put(numbers.join('-'), '');
              },
            };
            """, """
            bindings.DONE { bucket = intake, prefix = "done/", write = true }
            triggers = [{ bucket = intake, prefix = "in/" }]
            limits.time = 10 s
            """);
        using var admin = AdminClient.ForSocket(Network.Layout.Nodes[0].AdminSocket, Hang.Limit);
        await Parallel.ForAsync(0, Uploads, new ParallelOptions { MaxDegreeOfParallelism = 16 }, async (i, cancel) =>
        {
            if (i == Uploads / 4)
                await Network.KillAsync(2);
            using var content = new StringContent($"{i}");
            await admin.DoAsync(ObjectRoutes.Put.With(ObjectRoutes.Bucket, "intake").With(ObjectRoutes.Key, $"in/{i}"),
                content, cancel);
        });
        await Eventually.ReadAsync(CountUnhandledAsync, count => count == 0);
        Assert.Equal(0, (int)(await app.CommandAsync("show"))["deadLetters"]!);
    }

    async Task<int> CountUnhandledAsync()
    {
        var listing = JsonNode.Parse(await Network.MustAsync("fs", "ls", "intake/done/", "-o", "json"))!;
        var handled = listing["items"]!.AsArray().SelectMany(item => $"{item!["key"]}".Split('/', '-'));
        return Enumerable.Range(0, Uploads).Select(i => $"{i}").Except(handled).Count();
    }
}

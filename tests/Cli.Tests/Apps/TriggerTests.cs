using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class TriggerTests(RunningNetwork network)
{
    [JavaScriptFact]
    public async Task A_trigger_that_feeds_itself_through_a_queue_a_topic_and_a_bucket_stops()
    {
        await using var app = await TestApp.DeployAsync(network, "feedback", """
            export default {
              async queue({ messages: [{ source, body }] }, env) {
                const step = Number(source === 'bucket' ? body.Records[0].s3.object.key : body) + 1;
                console.log(`step ${step} by ${source}`);
                if (source === 'queue') await env.TOPIC.publish(`${step}`);
                if (source === 'topic') await env.BUCKET.put(`${step}`, '');
                if (source === 'bucket') await env.QUEUE.send(step);
              },
            };
            """, """
            bindings { QUEUE.queue = feedback, TOPIC.topic = feedback, BUCKET { bucket = feedback, write = true } }
            triggers = [{ queue = feedback }, { topic = feedback }, { bucket = feedback }]
            """);
        await network.MustAsync("queue", "send", "feedback", "0");
        await app.WaitForLogAsync("moved to app-feedback-dead: a chain of 16 calls");
        Assert.DoesNotContain("step 17", await app.WaitForLogAsync("step 16 by queue"), StringComparison.Ordinal);
        Assert.Equal(1, (int)(await app.CommandAsync("show"))["deadLetters"]!);
    }
}

using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Os;

[Collection(nameof(RunningNetwork))]
public sealed class AccessExplainTests(RunningNetwork network)
{
    [Fact]
    [Trait("speed", "slow")]
    public async Task An_explanation_follows_the_rules_of_each_service()
    {
        const string User = "explained", Own = "statement 1 of inline policy quil of user explained allows it";
        await network.MustAsync("access", "create", User, "--allow", "iot:Publish,lambda:InvokeFunction");
        await network.MustAsync("fs", "mb", "explained");
        await network.MustAsync("fs", "policy", "explained/open/", "--public");
        foreach (var (who, action, resource, reason) in ((string, string, string, string)[])
        [
            ("anonymous", "s3:GetObject", "explained/open/a", "statement 1 of the bucket policy allows it"),
            (User, "s3:GetObject", "explained/a", "no statement allows it"),
            (User, "graph:Read", "own", "users may read their own graph"),
            (User, "iot:RetainPublish", "topic/a", Own),
            (User, "lambda:InvokeFunction", "function:f", Own),
        ])
        {
            var answer = await network.MustAsync("access", "explain", who, action, resource, "-o", "json");
            Assert.Equal(reason, $"{JsonNode.Parse(answer)!["reason"]}");
        }
    }
}

using System.Text.Json;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.Admin;

[Collection("net")]
public sealed class ShardPlanTests
{
    [Theory]
    [InlineData(false, "GET", "plan", 200, "steady 4")]
    [InlineData(false, "POST", "split", 403, "this node does not allow clients to split the shards")]
    [InlineData(true, "POST", "split", 200, "asked 8")]
    [InlineData(true, "POST", "merge", 409, "not now")]
    public async Task Anybody_sees_the_plan_and_a_node_that_allows_it_changes_it(
        bool allowWrite, string method, string route, int status, string said)
    {
        await using var server = await AdminServer.StartAsync(allowWrite);
        using var client = server.Client();
        using var request = new HttpRequestMessage(new HttpMethod(method), "/api/v1/shards/" + route);
        using var answer = await client.SendAsync(request);
        var json = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        Assert.Equal((status, said), ((int)answer.StatusCode, json.TryGetProperty("error", out var error)
            ? error.GetProperty("message").GetString()
            : $"{json.GetProperty("step")} {json.GetProperty("goal")}"));
    }
}

using System.Text;
using System.Text.Json;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Tests.Fakes;

namespace QuilActors.Gateways.Tests.Admin;

[Collection("net")]
public sealed class MoveTests
{
    [Fact]
    public async Task Shards_are_moved_only_where_the_node_allows_it_and_another_machine_stands_by()
    {
        var moved = new List<string>();
        Handover Between(params string[] machines)
            => new(() => Task.FromResult<IReadOnlyList<string>>(machines), moved.Add);
        Assert.Equal((403, "this node does not allow clients to move its shards"),
            await Move(false, Between("b"), "{}"));
        Assert.Equal((409, "this node cannot move: its journal is a local file"), await Move(true, null, "{}"));
        Assert.Equal((409, "no other machine stands by"), await Move(true, Between(), "{}"));
        Assert.Equal((404, "no machine 'd' stands by"), await Move(true, Between("b", "c"), "{\"to\":\"d\"}"));
        Assert.Equal(400, (await Move(true, Between("b", "c"), "{}")).Status);
        Assert.Empty(moved);
        Assert.Equal((200, "b"), await Move(true, Between("b"), "{}"));
        Assert.Equal((200, "c"), await Move(true, Between("b", "c"), "{\"to\":\"c\"}"));
        Assert.Equal(["b", "c"], moved);
    }

    static async Task<(int Status, string Said)> Move(bool allowWrite, Handover? handover, string body)
    {
        await using var server = await AdminServer.StartAsync(allowWrite, handover);
        using var client = server.Client();
        using var content = new StringContent(body, Encoding.UTF8, "application/json");
        using var answer = await client.PostAsync("/api/v1/shards/move", content);
        var json = JsonElement.Parse(await answer.Content.ReadAsStringAsync());
        return ((int)answer.StatusCode, (json.TryGetProperty("to", out var to)
            ? to
            : json.GetProperty("error").GetProperty("message")).GetString()!);
    }
}

using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>Apps that evaluate the JavaScript expression in a request, so that one deploy serves many checks.</summary>
static class ScriptedApps
{
    const string Script = """
        export default {
          async fetch(request, env) {
            try {
              const evaluate = new Function('env', 'request', `return (async () => ${await request.text()})()`);
              return new Response(String(await evaluate(env, request)));
            } catch (error) {
              return new Response(`${error.code ?? error.name}: ${error.message}`);
            }
          },
        };
        """;

    public static Task<TestApp> DeployScriptedAsync(this RunningNetwork network, string name, string settings = "")
        => TestApp.DeployAsync(network, name, Script, settings);

    public static async Task GivesAsync(this TestApp app, string expected, string expression, int node = 0)
        => Assert.Equal(expected, await app.PostAsync("/", expression, node));

    /// <param name="pattern">Matches the start of the error's code and message.</param>
    public static async Task ThrowsAsync(this TestApp app, string pattern, string expression)
        => Assert.Matches("^" + pattern, await app.PostAsync("/", expression));

    /// <summary>Posts JSON to the first node's admin API.</summary>
    public static async Task<JsonNode> PostAdminAsync(this RunningNetwork network, string route, object input)
    {
        var node = network.Layout.Nodes[0];
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        client.DefaultRequestHeaders.Authorization
            = new("Bearer", await File.ReadAllTextAsync(Path.Combine(node.Folder, "admin.token")));
        using var response = await client.PostAsJsonAsync(
            $"{node.AdminUrl}/api/v1/{route}", input, System.Text.Json.JsonSerializerOptions.Default);
        var text = await response.Content.ReadAsStringAsync();
        Assert.True(response.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }

    /// <summary>Gives a bucket a policy that denies everybody the objects below a prefix.</summary>
    public static async Task DenyObjectsAsync(this RunningNetwork network, string bucket, string prefix)
    {
        var file = Path.Combine(network.Home, bucket + ".json");
        await File.WriteAllTextAsync(file, $$"""
            {"Version":"2012-10-17","Statement":[
            {"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::{{bucket}}/{{prefix}}*"}]}
            """);
        await network.MustAsync("fs", "policy", bucket, "--file", file);
    }
}

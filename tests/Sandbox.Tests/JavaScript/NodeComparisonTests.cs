using System.Text.Json;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>Differential tests. A module's <c>produce</c> makes random keys and messages, and its <c>observe</c> must
/// describe them alike in Node.js and in the sandbox, whichever of the two produced them.</summary>
[Trait("speed", "slow")]
public sealed class NodeComparisonTests
{
    [JavaScriptTheory]
    [InlineData("web.mjs")]
    [InlineData("crypto.mjs")]
    public Task Web_APIs_behave_as_in_Node(string module) => CompareAsync(Path.Combine(Conformance.Folder, module));

    [JavaScriptFact]
    public Task Tokens_of_jose_move_in_both_directions()
        => CompareAsync(Path.Combine(Workerd.Installation.Value, "dist", "jose.js"));

    static async Task CompareAsync(string path)
    {
        var guest = new TestGuest(
            ("index.js", "import * as all from './cases.mjs'; export const handler = ([name, v]) => all[name]?.(v);"),
            ("cases.mjs", await File.ReadAllTextAsync(path)));
        guest.Limits = guest.Limits with { Fuel = 10 * guest.Limits.Fuel };
        foreach (var made in new[] { InNode(path, "produce", "null"), await guest.ValueAsync("[\"produce\"]") })
        {
            var expected = JsonSerializer.Deserialize<string[]>(InNode(path, "observe", made))!;
            var actual = JsonSerializer.Deserialize<string[]>(await guest.ValueAsync($"[\"observe\",{made}]"))!;
            Assert.NotEmpty(expected);
            Assert.True(expected.SequenceEqual(actual), string.Join('\n',
                from pair in expected.Zip(actual)
                where pair.First != pair.Second
                select $"Node.js {pair.First}\nsandbox {pair.Second}"));
        }
    }

    static string InNode(string path, string function, string json)
    {
        var input = Path.GetTempFileName();
        try
        {
            File.WriteAllText(input, json);
            return NpmPackages.Run("node", $"node-driver.mjs \"{path}\" {function} \"{input}\"", Conformance.Folder);
        }
        finally
        {
            File.Delete(input);
        }
    }
}

using System.Text;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppActorCommandTests(RunningNetwork network)
{
    const string Name = "carts", Id = "a/ü &%2F+?";

    const string Script = $$"""
        export class Cart {
          constructor(ctx) { this.storage = ctx.storage; }
          async add(item) {
            const items = [...await this.storage.get('items') ?? [], item];
            await this.storage.put('items', items);
            if (item === 'bad') throw new RangeError('out of stock');
            return items;
          }
        }
        export default {
          async fetch(request, env) {
            const added = env.CARTS.getByName('{{Id}}').add(await request.text());
            return new Response(await added.then(items => items.join(), error => `${error.name}: ${error.message}`));
          },
        };
        """;

    [JavaScriptFact]
    public async Task State_is_listed_exported_removed_and_imported_while_its_actor_is_active()
    {
        await using var app = await TestApp.DeployAsync(network, Name, Script, "bindings.CARTS.actor = Cart");
        Assert.Equal("thé", await app.PostAsync("/", "thé"));
        Assert.Equal("RangeError: out of stock", await app.PostAsync("/", "bad", node: 1));
        Assert.Equal(Id, (string?)(await app.CommandAsync("actor ls"))["items"]![0]!["id"]);
        Assert.Contains("items = [\"thé\"]", await network.MustAsync("app", "actor", "show", Name, "Cart", Id));
        var file = Path.Combine(app.Folder, "state.jsonl");
        var export = await network.MustAsync("app", "actor", "export", Name);
        await File.WriteAllTextAsync(file, export.ReplaceLineEndings("\r\n"), Encoding.Unicode);

        Assert.Equal(ExitCode.Usage, await ExitAsync("rm", "Cart"));
        Assert.Equal(ExitCode.Ok, await ExitAsync("rm", "Cart", Id));
        Assert.Equal(ExitCode.NotFound, await ExitAsync("show", "Cart", Id));
        Assert.Equal("jam", await app.PostAsync("/", "jam", node: 2));

        Assert.Equal(ExitCode.Conflict, await ExitAsync("import", file));
        Assert.Equal(ExitCode.Ok, await ExitAsync("import", file, "--replace"));
        Assert.Equal("thé,rye", await app.PostAsync("/", "rye"));
        await app.CommandAsync("rm", "--with-data");
        await app.CommandAsync("undelete");
        Assert.Matches("state of its actors.*--adopt-data", (await app.TryDeployAsync()).Error.ReplaceLineEndings(" "));
        await network.MustAsync("app", "deploy", app.Folder, "--adopt-data");
        Assert.Equal("thé,rye,oat", await app.PostAsync("/", "oat"));
        await File.WriteAllTextAsync(file, """{"class":"Cart","id":"bob","state":{"cut":"\ud83d"}}""");
        Assert.Equal(ExitCode.Ok, await ExitAsync("import", file));
        Assert.Contains("\\ud83d", await network.MustAsync("app", "actor", "show", Name, "Cart", "bob", "-o", "json"));
        Assert.Equal(2, (int)(await app.CommandAsync("actor rm", "Cart", "--all"))["count"]!);
    }

    async Task<int> ExitAsync(string verb, params string[] arguments)
        => (await network.RunAsync("", ["app", "actor", verb, Name, .. arguments])).Exit;
}

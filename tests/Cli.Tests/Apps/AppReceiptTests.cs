using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class AppReceiptTests(RunningNetwork network)
{
    const int Calls = 200;

    const string Script = """
        let calls = 0;
        export default {
          async fetch(request, env) {
            const name = new URL(request.url).pathname.slice(1), n = Number(name);
            if (name === 'count') return Response.json((await env.DATA.list()).objects.length);
            if (name === 'clear') await env.DATA.delete((await env.DATA.list()).objects.map(one => one.key));
            if (n === 7) for (;;);
            if (n % 20 === 1) await env.DATA.put(name, crypto.randomUUID());
            if (n % 20 === 2) await new Promise(done => setTimeout(done, 5));
            if (n % 20 === 3) throw new Error(`${Math.random()}`);
            if (n % 20 === 4) console.log(new Uint8Array(3e6).fill(1).length);
            const stored = n % 20 === 5 && await (await env.DATA.get('1'))?.text();
            return Response.json([++calls, stored, Date.now(), Math.random(), crypto.randomUUID()]);
          },
        };
        """;

    static readonly ParallelOptions Clients = new() { MaxDegreeOfParallelism = 4 };

    [JavaScriptFact]
    public async Task Another_node_verifies_every_call_without_repeating_its_effects()
    {
        // The loop must run out of fuel before it runs out of time, even on a busy machine.
        await using var app = await TestApp.DeployAsync(network, "receipts", Script,
            "receipts = on\nbindings.DATA { bucket = receipts-data, write = true }\n"
            + "limits { fuel = 100000000, time = 15 min }");
        var ids = new string[Calls];
        await Parallel.ForAsync(0, Calls, Clients, async (n, _) =>
        {
            using var response = await app.SendAsync(HttpMethod.Get, $"/{n}");
            Assert.Equal(n != 7 && n % 20 != 3, response.IsSuccessStatusCode);
            ids[n] = response.Headers.GetValues("x-quil-call").Single();
        });
        Assert.Equal("10", await app.GetAsync("/count"));
        await app.GetAsync("/clear");
        await app.Write("index.js", Script + "// The next version.").DeployAsync();

        await Parallel.ForEachAsync(ids, Clients, async (id, _) => Assert.Matches(
            @"signed by\s+n1\s+checked by\s+n2\s+verdict\s+verified",
            await network.MustAsync("app", "verify", id, "--node", "n2", "-o", "table")));
        Assert.Equal("0", await app.GetAsync("/count"));
        await AssertAlterationsAreFoundAsync(ids[1]);

        await app.SetSecretAsync("TOKEN", "new");
        Assert.Equal(ExitCode.Conflict, (await network.RunAsync("", "app", "verify", ids[0])).Exit);
        Assert.Equal(ExitCode.NotFound, (await network.RunAsync("", "app", "verify", $"{Guid.Empty}")).Exit);
    }

    // No client can write to the bucket, so the altered copies are checked here.
    async Task AssertAlterationsAreFoundAsync(string id)
    {
        var file = Path.Combine(network.Home, id);
        await network.MustAsync("fs", "cp", $"s3://{AppNames.Bucket}/{SignedReceipt.KeyPrefix}{id}", file);
        var (stored, genesis) = (await File.ReadAllBytesAsync(file), GenesisSetup.Read(network.Layout.GenesisFile));
        Assert.Null(Check());
        for (var at = 0; at < stored.Length; at++)
        {
            stored[at] ^= 1;
            Assert.Equal(ReceiptVerdict.Differs, Check()?.Verdict);
            stored[at] ^= 1;
        }

        ReceiptFinding? Check() => new ReceiptCheck(stored).CheckSignature(id, genesis.Filter, genesis.MemberKeys);
    }
}

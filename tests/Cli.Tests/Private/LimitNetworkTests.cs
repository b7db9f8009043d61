using System.Text;
using QuilActors.Cli.Accounts;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;
using QuilActors.Client.Private;
using QuilActors.Host;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Spaces;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.ScriptRunner;

namespace QuilActors.Cli.Tests.Private;

/// <summary>Each client reads what the other writes at and around the limits of the format, and both refuse the same.
/// </summary>
[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class LimitNetworkTests(RunningNetwork network) : IDisposable
{
    const string Bucket = "limit-spaces";

    static readonly string[] Letters = ["a", "Z", "é", "о", "字", "👋", " ", "\"", "\\", "\u0301", "\u200b", "\u00a0"];

    static readonly string[] Margins = ["", "", " ", "\t", "\u00a0", "\u0085", "\u3000", "\ufeff", "\r\n"];

    readonly Lazy<ScriptRunner> _script = new(() => new("node.mjs", ScriptClientTests.Package));

    string Relay => $"{network.Layout.Nodes[0].GatewayUrl}/{Bucket}";

    public void Dispose()
    {
        if (_script.IsValueCreated)
            _script.Value.Dispose();
    }

    [ClientFact("type npm")]
    public Task Names() => ForEachSeedAsync(CrossNamesAsync);

    async Task CrossNamesAsync(int seed)
    {
        await using var ann = await UsersAsync($"names-{seed}");
        var (random, club) = (new Random(seed), await ann.CreateChatAsync("club"));
        await RunAsync($"club = await me.join({Json(await club.InviteAsync("tina", isAdmin: true))});");
        var taken = 0;
        foreach (var bytes in (int[])[0, 1, 1, 2, 5, 9, 20, 126, 127, 127, 128, 128, 128, 129, 129, 130])
        {
            var typed = Pick(random, Margins) + Text(random, Letters, bytes) + Pick(random, Margins);
            var isWritten = await RunAsync($"return club.invite({Json(typed)}).then(() => 1, () => 0);") == "1";
            var name = (await club.WhoAsync()).Members.ElementAtOrDefault(2)?.Name;
            if (isWritten)
                await club.RemoveAsync(typed);
            Assert.Equal(isWritten, await Record.ExceptionAsync(() => club.InviteAsync(typed)) is null);
            if (!isWritten)
                continue;
            Assert.Equal(typed.Trim(), name);
            Assert.Equal(SpaceNames.Show(name!), await RunAsync($"""
                await club.sync();
                const shown = formatName((await club.who()).members[2].name);
                await club.remove({Json(typed)});
                return shown;
                """));
            var link = await RunAsync($"return (await me.createChat({Json(typed)})).invite('ann');");
            await (await ann.GetAsync((await ann.JoinAsync(link)).Name == name ? typed : "")).LeaveAsync();
            taken++;
        }
        Assert.InRange(taken, 6, 14);
    }

    [ClientFact("type npm")]
    public Task Statements() => ForEachSeedAsync(CrossStatementsAsync);

    async Task CrossStatementsAsync(int seed)
    {
        await using var ann = await UsersAsync($"statements-{seed}");
        var (random, graph) = (new Random(seed), await ann.CreateGraphAsync("graph"));
        await RunAsync($"space = await me.join({Json(await graph.InviteAsync("tina"))});");
        int[] limits = [Iris.CharsMax + 20, SpaceLimits.MessageBytesMax - 8, SpaceLimits.StatementBytesMax];
        foreach (var bytes in limits.SelectMany(limit => (int[])[limit, limit + 1, limit - random.Next(1, 40)]))
        {
            foreach (var (open, close) in ((string, string)[])[("<urn:", ">"), ("\"", "\"@en"), ("\"\"^^<urn:", ">")])
            {
                var line = $"<urn:s> <urn:p> {open}{close} .\n";
                line = line.Insert(line.Length - close.Length - 3, Text(random, open == "\""
                    ? ["a", "é", "👋", " ", "\\n", "\\\"", "\t"] : ["a", "é", "%41", "%", "#", "["],
                    bytes - line.Length));
                await CrossAsync(graph, line, fits: bytes <= SpaceLimits.StatementBytesMax);
            }
        }
    }

    [ClientFact("type npm")]
    public Task Links_and_words() => ForEachSeedAsync(CrossLinksAndWordsAsync);

    async Task CrossLinksAndWordsAsync(int seed)
    {
        await using var ann = await UsersAsync($"links-{seed}");
        var random = new Random(seed);
        for (var round = 0; round < 100; round++)
        {
            var secret = new WelcomeSecret(WelcomePurpose.Join, new SeededBytes((1_000 * seed) + round).Next(32));
            var hex = Convert.ToHexStringLower(secret.Secret);
            var relay = new Uri($"https://s3.example.org/{Text(random, ["a", "1", "a-b"], Pick(random, [3, 5, 63]))}");
            var link = new SpaceLink(secret, relay).Format(round % 4 == 0 ? null : new("https://app.example/?a=1"));
            Assert.Equal(link, await RunAsync($"""
                const ticket = {'{'} purpose: 'join', secret: Buffer.from('{hex}', 'hex') {'}'};
                return formatLink(ticket, '{relay}', {(round % 4 == 0 ? "undefined" : "'https://app.example/?a=1'")});
                """));
            var pasted = Pick(random, ["", "Join:\n", "> "])
                + (round % 5 == 1 ? link.Replace("&v=1", "") : link.Insert(random.Next(1, link.Length), "\r\n> "))
                + Pick(random, ["", "\nsee you there\n", " thanks", ".", "\r\n\r\nann"]);
            Assert.Equal((relay, secret.Name), SpaceLink.Parse(pasted) is { } read
                ? (read.Relay, read.Secret.Name) : default);
            Assert.Equal($"{relay},{hex}", await RunAsync(
                $"const link = parseLink({Json(pasted)}); return [link.relay, link.secret.toHex()];"));

            var words = await RunAsync($"return formatWords(Buffer.from('{hex}', 'hex'));");
            Assert.Equal(string.Join(' ', RecoveryPhrase.Encode(secret.Secret)), words);
            var typed = Typed(random, [.. words.Split(' ').Take(round % 10 == 0 ? 23 : 24)]);
            Assert.Equal(round % 10 == 0 ? null : secret.Secret,
                Record.Exception(() => RecoveryPhrase.Decode(typed)) is null ? RecoveryPhrase.Decode(typed) : null);
            Assert.Equal(round % 10 == 0 ? "invalid" : hex, await RunAsync(
                $"try {{ return parseWords({Json(typed)}).secret.toHex(); }} catch (error) {{ return error.code; }}"));
        }
    }

    static async Task ForEachSeedAsync(Func<int, Task> test)
    {
        foreach (var seed in Enumerable.Range(1, Tier.Count(fast: 1, all: 1, soak: 20)))
            await test(seed);
    }

    static T Pick<T>(Random random, T[] choices) => choices[random.Next(choices.Length)];

    /// <summary>A text with exactly so many bytes.</summary>
    static string Text(Random random, string[] pieces, int bytes)
    {
        var text = new StringBuilder();
        while (bytes > 0)
        {
            var piece = Pick(random, pieces) is var one && Encoding.UTF8.GetByteCount(one) <= bytes ? one : "a";
            text.Append(piece);
            bytes -= Encoding.UTF8.GetByteCount(piece);
        }
        return text.ToString();
    }

    static string Typed(Random random, string[] words)
    {
        var spell = Pick<Func<string, string>>(random, [word => word, word => word.ToUpperInvariant(),
            word => word[..Math.Min(4, word.Length)], word => string.Concat(word.Select(one => (char)(one + 0xFEE0)))]);
        string[] numbered = [.. words.Select((word, at) => $"{at + 1}. {spell(word)}")];
        return Pick(random, ["", "Write these down: ", "# my words\r\n", "\ufeff"]) + Pick(random,
        [
            string.Join(Pick(random, [" ", ", ", "\r\n", "\u00a0"]), words.Select(spell)),
            string.Join('\n', Enumerable.Range(0, 12)
                .Select(at => $"{numbered[at]}\t{numbered.ElementAtOrDefault(at + 12)}")),
        ]);
    }

    /// <summary>Each client inserts the statement, and the other reads and deletes it.</summary>
    async Task CrossAsync(PrivateGraph graph, string line, bool fits)
    {
        Assert.Equal(fits ? "written" : "too-large", await RunAsync($$"""
            const [, text] = /^<urn:s> <urn:p> ([^]*) \.\n$/.exec({{Json(line)}});
            const insert = [toStatement(['<urn:s>', '<urn:p>', text, ''])];
            return space.graph.update(() => ({ insert })).then(() => 'written', error => error.code);
            """));
        await graph.SyncAsync();
        await using var exported = new StringWriter();
        await graph.ExportAsync(exported);
        Assert.True(exported.ToString() == (fits ? line : ""), $"C# reads otherwise: {line[..40]}");
        await graph.Graph.UpdateAsync("DELETE WHERE { ?s ?p ?o }");

        var loaded = new QuadSet();
        await LocalGraphs.ReadAsync(new MemoryStream(Encoding.UTF8.GetBytes(line)), RdfFormat.NQuads, null, "d",
            quad => loaded.Add(quad));
        var failure = await Record.ExceptionAsync(() => graph.Endpoint.LoadAsync(loaded, [], default));
        Assert.Equal(fits ? null : (GraphFault?)GraphFault.TooLarge, ((GraphException?)failure)?.Fault);
        Assert.Equal(fits ? "true,1,0" : "false,0,0", await RunAsync($$"""
            await space.sync();
            const found = [space.graph.toNQuads() === {{Json(line)}},
              space.graph.select('SELECT * { ?s ?p ?o }').length];
            await space.graph.update(graph => ({ delete: graph.match() }));
            return [...found, space.graph.match().length];
            """));
    }

    Task<string> RunAsync(string script) => _script.Value.RunAsync(script);

    /// <summary>Returns the user of C#. That of TypeScript is <c>me</c>.</summary>
    async Task<PrivateClient> UsersAsync(string name)
    {
        await network.MustAsync("private", "enable", Bucket, "--quota", "1GiB", "--open", "--creations", "1000");
        var folder = Path.Combine(network.Home, name);
        await RunAsync($"me = await PrivateClient.create({Json($"{folder}-tina")}, '{Relay}', {{ oxigraph }});");
        return await PrivateClient.OpenAsync(folder, new Uri(Relay), new() { UserName = "ann" });
    }
}

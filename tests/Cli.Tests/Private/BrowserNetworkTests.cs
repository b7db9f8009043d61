using System.Diagnostics;
using System.Text.Json;
using QuilActors.Cli.Tests.Apps;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Cli.Tests.Up;
using QuilActors.Client.Private;
using QuilActors.Host.Tests.Ui;
using QuilActors.Tests.Shared;
using static QuilActors.Cli.Tests.Private.ScriptRunner;

namespace QuilActors.Cli.Tests.Private;

/// <summary>The two implementations of private spaces, on real nodes.</summary>
[Collection(nameof(RunningNetwork))]
public sealed class BrowserNetworkTests(RunningNetwork network)
{
    const string Bucket = "browser-spaces", Key = "mon\"day\\\n👋";

    [ChromiumFact]
    [Trait("speed", "slow")]
    public async Task CSharp_and_Chromium_share_a_chat_a_graph_and_a_user()
    {
        await network.MustAsync("private", "enable", Bucket, "--quota", "100MiB", "--open");
        var relay = $"{network.Layout.Nodes[0].GatewayUrl}/{Bucket}";
        using var browser = Browser();
        using var hang = new CancellationTokenSource(4 * Hang.Limit);
        var cancel = hang.Token;
        await using var ann = await PrivateClient.OpenAsync(
            Path.Combine(network.Home, "browser-ann"), new Uri(relay), new() { UserName = "ann" }, cancel);
        var open = $"me = await PrivateClient.open('keys', {Json(relay)}, {{ oxigraph }});";
        Assert.Equal("", await browser.RunAsync($"{open.Replace(".open", ".create")} return failedVectors();"));

        // C# invites to a chat.
        var club = await ann.CreateChatAsync("club", cancel: cancel);
        await club.SendAsync("grüße", cancel);
        Assert.Equal("ann: grüße", await browser.RunAsync($$"""
            club = await me.join({{Json(await club.InviteAsync("web", cancel: cancel))}});
            following = club.follow({ from: await club.send('hello 👋') + 1 }).next();
            return (await club.read()).filter(one => !one.isOwn).map(one => `${one.from}: ${one.text}`);
            """));
        await club.HealAsync(cancel);
        await club.SendAsync("welcome", cancel);
        Assert.Equal("welcome", await browser.RunAsync("return (await following).value.text;"));
        Assert.Equal(["ann: grüße", "web: hello 👋", "ann: welcome"],
            await club.ReadAsync(cancel: cancel).Select(one => $"{one.From}: {one.Text}").ToListAsync(cancel));

        // Chromium invites to a graph. Each side writes an update in parts, and then a snapshot.
        var diary = (PrivateGraph)await ann.JoinAsync(await browser.RunAsync($$"""
            const diary = await me.createGraph('diary');
            const noise = () => literal(btoa(String.fromCharCode(...crypto.getRandomValues(new Uint8Array(40000)))));
            const insert = Array.from({ length: 30 }, (_, i) => statement(blank(`b${i}`), iri('urn:noise'), noise()));
            await diary.graph.update(() => ({ insert }));
            await diary.graph.keyValues('my mood').put({{Json(Key)}}, 'tired');
            return diary.invite('ann');
            """), cancel: cancel);
        Assert.True(await diary.Graph.KeyValues("my mood").CompareAndSetAsync(Key, "tired", "fine", cancel));
        await diary.Graph.UpdateAsync("INSERT { ?s <urn:upper> ?u ; <urn:lower> ?l } "
            + "WHERE { ?s <urn:noise> ?o BIND(UCASE(?o) AS ?u) BIND(LCASE(?o) AS ?l) }", cancel);
        await browser.RunAsync("reload");
        Assert.Equal("fine,30,true", await browser.RunAsync($$"""
            {{open}}
            const diary = await me.graph('diary');
            const floor = async () => (await diary.log.archive.head()).state.cursor.floor;
            const before = await floor();
            await diary.sync();
            const rows = diary.graph.select('SELECT ?s { ?s <urn:noise> ?o ; <urn:upper> ?u FILTER(UCASE(?o) = ?u) }');
            const mood = diary.graph.keyValues('my mood').get({{Json(Key)}});
            return [mood, rows.length, 0 < before && before < await floor()];
            """));

        // C# becomes a device of Chromium's user, and removes Chromium.
        await using var laptop = await PrivateClient.LinkAsync(Path.Combine(network.Home, "browser-laptop"),
            await browser.RunAsync("return me.addDevice('laptop');"), cancel: cancel);
        await (await laptop.GetChatAsync("club", cancel)).SendAsync("from the laptop", cancel);
        Assert.Equal("from the laptop", await browser.RunAsync(
            "club = await me.chat('club'); await club.sync(); return (await club.read()).at(-1).text;"));
        await laptop.RemoveDeviceAsync("device", cancel);
        Assert.Equal("removed", await browser.RunAsync("return club.send('locked out').catch(error => error.code);"));
    }

    [ChromiumFact]
    [Trait("speed", "slow")]
    public async Task A_browser_asks_to_keep_its_keys_reconnects_and_notices_their_loss()
    {
        await network.MustAsync("private", "enable", Bucket, "--quota", "100MiB", "--open");
        using var browser = Browser();
        var arguments = $"'evicted', {Json($"{network.Layout.Nodes[0].GatewayUrl}/{Bucket}")}";

        Assert.Equal("1,false,1,two,not-found,false", await browser.RunAsync($$"""
            const [connections, notices, { transaction }] = [new Set(), [], IDBDatabase.prototype];
            IDBDatabase.prototype.transaction = function (...all) {
              connections.add(this);
              return transaction.apply(this, all);
            };
            let asked = 0;
            navigator.storage.persist = async () => ++asked < 0;
            const me = await PrivateClient.create({{arguments}}, { onNotice: text => notices.push(text) });
            const club = await me.createChat('club');
            connections.forEach(connection => connection.close());
            await club.send('two');
            const answers = [asked, await me.isPersistent, notices.length, (await club.read())[0].text];
            await new Promise(resume => indexedDB.deleteDatabase('quil-private/evicted').onsuccess = resume);
            const failure = await PrivateClient.open({{arguments}}).catch(error => error.code);
            return [...answers, failure, await PrivateClient.exists('evicted')];
            """));
    }

    [ChromiumFact]
    [Trait("speed", "slow")]
    public async Task The_sample_list_survives_a_cut_an_outage_and_an_inviter_who_tries_her_link()
    {
        var (sample, package) = (Checkout.PathOf("samples/private-list"), ScriptClientTests.Package);
        await network.MustAsync("private", "enable", "lists", "--quota", "100MiB", "--open");
        await using var app = new TestApp(network, "lists").Configure("site.folder = public");
        foreach (var file in (string[])["main.ts", "public/index.html", "public/style.css"])
            app.Write(file, await File.ReadAllTextAsync(Path.Combine(sample, file)));
        await Tool.RunAsync(new ProcessStartInfo(Path.Combine(package, "node_modules/.bin/esbuild"),
        [
            "main.ts", "--bundle", "--format=esm", "--loader:.wasm=file", "--public-path=/dist", "--outdir=public/dist",
            $"--alias:@quilactors/private={package}/src/browser.ts",
        ])
        { WorkingDirectory = app.Folder, Environment = { ["NODE_PATH"] = $"{package}/node_modules" } });
        await app.DeployAsync();
        var shown = JsonElement.Parse(await network.MustAsync("app", "show", app.Name, "-o", "json"));

        await Tool.RunAsync(new ProcessStartInfo("node",
        [
            ChromiumFactAttribute.ScriptOf("private-list"), ChromiumFactAttribute.Playwright,
            ChromiumFactAttribute.Browser!, shown.GetProperty("app").GetProperty("url").GetString()!,
        ]), 4 * Hang.Limit);
    }

    static ScriptRunner Browser() => new("browser.mjs",
        ChromiumFactAttribute.Playwright, ChromiumFactAttribute.Browser!, ScriptClientTests.Package);
}

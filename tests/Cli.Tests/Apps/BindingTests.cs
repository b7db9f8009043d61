using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Cli.Tests.Up;
using QuilActors.Host.Listeners;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class BindingTests(RunningNetwork network)
{
    [JavaScriptFact]
    public async Task A_binding_can_add_to_a_write_once_bucket_but_replace_nothing()
    {
        await using var app = await network.DeployScriptedAsync(
            "write-once", "bindings { B { bucket = write-once, write = true } }");
        var file = Path.Combine(network.Home, "write-once.json");
        await File.WriteAllTextAsync(file, """
            {"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"*",
             "Condition":{"Null":{"s3:if-none-match":true}}}}
            """);
        await network.MustAsync("fs", "policy", "write-once", "--file", file);
        await app.GivesAsync("a", "(await env.B.put('a', '1', { onlyIf: { etagDoesNotMatch: '*' } })).key");
        await app.ThrowsAsync("AccessDenied", "env.B.put('a', '2', { onlyIf: { etagDoesNotMatch: 'other' } })");
        await app.ThrowsAsync("AccessDenied", "env.B.put('a', '2')");
    }

    [JavaScriptFact]
    public async Task A_bucket_binding_reads_and_writes_below_its_prefix_under_the_buckets_policy()
    {
        await using var app = await network.DeployScriptedAsync("bind-bucket", """
            bindings.B { bucket = bind-bucket, prefix = "in/", write = true }
            bindings.R { bucket = bind-bucket }
            """);
        await app.GivesAsync("a", """
            (await env.B.put('a', 'hello', { httpMetadata: { cacheControl: 'x' }, customMetadata: { By: 'y' } })).key
            """);
        Assert.Equal("5", await app.PostAsync("/", "(await env.R.head('in/a')).size", node: 1));
        await app.GivesAsync("xy", "env.B.head('a').then(o => o.httpMetadata.cacheControl + o.customMetadata.By)");
        await app.GivesAsync("ell", "(await env.B.get('a', { range: { offset: 1, length: 3 } })).text()", node: 2);
        await app.GivesAsync("null", "env.B.put('a', '', { onlyIf: { etagDoesNotMatch: '*' } })");
        await app.GivesAsync("null", "env.B.put('absent', '', { onlyIf: { etagMatches: '*' } })");
        await app.GivesAsync("undefined", "(await env.B.get('a', { onlyIf: { etagMatches: 'old' } })).text");
        await app.GivesAsync("1500000", "(await env.B.put('d/b', new Uint8Array(1500000).fill(65))).size");
        await app.GivesAsync("AA", "(await env.B.get('d/b', { range: { suffix: 2 } })).text()");
        await app.GivesAsync("d/", "(await env.B.list({ delimiter: '/' })).delimitedPrefixes");
        await app.GivesAsync(
            "d/b", "(await env.B.list({ cursor: (await env.B.list({ limit: 1 })).cursor })).objects.map(o => o.key)");
        await app.GivesAsync("null", "env.B.delete(['a', 'absent']).then(() => env.B.get('a'))");

        await app.ThrowsAsync("InvalidRange", "env.B.get('d/b', { range: { offset: 1500000 } })");
        await app.ThrowsAsync("InvalidParameterValue", "env.B.put('a', '', { customMetadata: { ':x-quil-a': '' } })");
        await app.ThrowsAsync(
            "AccessDenied.*bindings.R { bucket = \"bind-bucket\", write = true }", "env.R.delete('in/d/b')");
        await network.DenyObjectsAsync("bind-bucket", "in/d/");
        foreach (var operation in (string[])["get('d/b')", "put('d/b', '')", "delete('d/b')"])
            await app.ThrowsAsync("AccessDenied", "env.B." + operation);
    }

    [JavaScriptFact]
    public async Task Queue_and_topic_bindings_send_as_the_apps_user()
    {
        await using var app = await network.DeployScriptedAsync(
            "bind-send", """bindings { Q.queue = bind-send, T.topic = "bind-send/+" }""");
        await app.GivesAsync("undefined", "env.Q.sendBatch([{ body: 1 }, { body: 2 }])", node: 1);
        await app.ThrowsAsync("InvalidParameterValue.*standard queue", "env.Q.send(3, { deduplicationId: 'a' })");
        var queued = await network.PostAdminAsync("os/sqs/PeekMessages", new { QueueUrl = "bind-send" });
        Assert.Equal(["1 app-bind-send", "2 app-bind-send"],
            queued["Messages"]!.AsArray().Select(one => $"{one!["Body"]} {one["Attributes"]!["SenderId"]}"));

        await app.GivesAsync("undefined", "env.T.publish('open', { topic: 'bind-send/1', retain: true })");
        var retained = await network.PostAdminAsync("os/ipc/GetRetained", new { Topic = "bind-send/1" });
        Assert.Equal("open", (string?)retained["Preview"]);
        await app.GivesAsync("undefined", "env.T.publish('', { topic: 'bind-send/1', retain: true })");
        await app.ThrowsAsync("AccessDenied.*topic = \"other\"", "env.T.publish('', { topic: 'other' })");
    }

    [JavaScriptFact]
    public async Task A_graph_binding_sees_and_changes_only_its_graph()
    {
        await using var app = await network.DeployScriptedAsync("bind-graph", """
            bindings.A { graph = "urn:bind:a", write = true }
            bindings.B { graph = "urn:bind:b", write = true }
            bindings.R { graph = "urn:bind:a" }
            """);
        await app.GivesAsync("undefined", """env.A.update('INSERT DATA { <urn:s> <urn:p> ?v }', { v: '" } #' })""");
        await app.GivesAsync("undefined", "env.B.update('DROP ALL')");
        await app.GivesAsync(
            "\" } #", "(await env.R.query('SELECT * { ?s ?p ?o }')).results.bindings.map(row => row.o.value)");
        await app.GivesAsync("<urn:s> <urn:p> \"\\\" } #\" .\n", "env.R.query('DESCRIBE <urn:s>')");
        foreach (var where in (string[])["{ ?s ?p ?o }", "{ GRAPH ?g { ?s ?p ?o } }", "FROM <urn:bind:a> { ?s ?p ?o }"])
            await app.GivesAsync("false", $"(await env.B.query('ASK {where}')).boolean");
        await app.ThrowsAsync("AccessDenied.*graph = \"urn:bind:a\"", "env.B.update('CLEAR GRAPH <urn:bind:a>')");
        await app.ThrowsAsync("AccessDenied.*write = true", "env.R.update('DROP ALL')");
        await app.GivesAsync("true", "env.A.keyValues().compareAndSet('k', null, 'a')");
        await app.GivesAsync("false", "env.A.keyValues().compareAndSet('k', 'b', 'c')");
        await app.GivesAsync("a", "env.R.keyValues().get('k')");
        await app.GivesAsync("null", "env.B.keyValues().get('k')");
        await app.ThrowsAsync("AccessDenied.*write = true", "env.R.keyValues().delete('k')");
        await app.ThrowsAsync("MalformedQuery: line 1", "env.R.query('SELECT * {')");
        await app.GivesAsync("undefined", "env.A.update('DROP ALL')");
    }

    [JavaScriptFact]
    public async Task A_key_binding_uses_its_one_key_under_the_keys_policy()
    {
        var key = await network.PostAdminAsync("os/kms/CreateKey", new { AliasName = "alias/bind-a" });
        await network.PostAdminAsync("os/kms/CreateKey", new { AliasName = "alias/bind-b" });
        await network.PostAdminAsync("os/kms/CreateKey",
            new { AliasName = "alias/bind-s", KeySpec = "ECC_NIST_P256", KeyUsage = "SIGN_VERIFY" });
        await using var app = await network.DeployScriptedAsync(
            "bind-key", "bindings { A.key = bind-a, B.key = bind-b, S.key = bind-s }");
        await app.GivesAsync("104,105", "env.A.decrypt(await env.A.encrypt('hi'))");
        await app.ThrowsAsync("InvalidCiphertext", "env.A.decrypt(await env.A.encrypt('hi', { context: { a: 'b' } }))");
        await app.ThrowsAsync("IncorrectKey", "env.B.decrypt(await env.A.encrypt('hi'))");
        await app.GivesAsync("true", "env.S.verify('hi', await env.S.sign('hi'))");
        await app.GivesAsync("false", "env.S.verify('ho', await env.S.sign('hi'))");
        await network.PostAdminAsync("os/kms/PutKeyPolicy", new
        {
            KeyId = (string?)key["KeyMetadata"]!["KeyId"],
            Policy = """
                {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":"*","Action":"kms:*","Resource":"*"},
                {"Effect":"Deny","Principal":"*","Action":"kms:Encrypt","Resource":"*"}]}
                """,
        });
        await app.ThrowsAsync("AccessDenied.*the key's policy", "env.A.encrypt('hi')");
    }

    [JavaScriptFact]
    public async Task An_app_reaches_neither_the_data_and_secrets_nor_the_origins_of_another()
    {
        static string Bindings(string prefix) => $$"""
            bindings.B { bucket = bind-shared, prefix = "{{prefix}}", write = true }
            bindings.G { graph = own, write = true }
            """;
        await using var server = await AppsPort.OpenAsync(IPEndPoint.Parse(new Uri(network.OutboundUrl).Authority),
            http => http.Response.WriteAsync("fetched"), NullLoggerFactory.Instance);
        await using var owner = await network.DeployScriptedAsync(
            "bind-owner", $"{Bindings("z/")}\noutbound = [\"{network.OutboundUrl}\"]");
        await using var other = await network.DeployScriptedAsync("bind-other", Bindings("a/"));
        await owner.SetSecretAsync("TOKEN", "secret");
        await owner.GivesAsync("undefined", """
            env.B.put('k', globalThis.kept = env.TOKEN).then(() => env.G.update('INSERT DATA { <urn:s> <urn:p> 1 }'))
            """);

        foreach (var (expression, forOwner, forOther) in ((string, string, string)[])
        [
            ("[env.TOKEN, process.env.TOKEN]", "secret,secret", ","),
            ("(await env.B.get('k'))?.text()", "secret", "undefined"),
            ("(await env.B.list()).objects.length", "1", "0"),
            ("(await env.G.query('ASK { GRAPH ?g { ?s ?p ?o } }')).boolean", "true", "false"),
            ($"fetch('{network.OutboundUrl}').then(r => r.text(), e => e.code)", "fetched", "AccessDenied"),
        ])
        {
            await owner.GivesAsync(forOwner, expression);
            await other.GivesAsync(forOther, expression);
        }
        await other.GivesAsync("null", "globalThis.kept ?? env.B.get('../z/k')");
        await owner.GivesAsync("undefined", "env.G.update('DROP ALL')");
    }
}

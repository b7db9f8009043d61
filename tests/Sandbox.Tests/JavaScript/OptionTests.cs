using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>An option or a value has its effect, or is refused.</summary>
public sealed class OptionTests
{
    const string Success = "{'status':200,'headers':[],'object':{'key':'k','uploaded':1500}}|1";
    const string Sha256Of1 = "a4ayc/80/OGda4BO/1o/V0etpOqiLx1JwB5S3beHW0s=";

    [JavaScriptTheory]
    [InlineData("storage.put('k', { a: [Float32Array.of(1)] })", "no Float32Array")]
    [InlineData("storage.put('k', new DataView(new ArrayBuffer(1)))", "no DataView")]
    [InlineData("storage.put('k', { total: NaN })", "no NaN (at \"total\")")]
    [InlineData("storage.put('k', new Date(NaN))", "no invalid Date")]
    [InlineData("storage.put('k', 1, { expirationTtl: 1 })", "expirationTtl")]
    [InlineData("storage.list({ cursor: 'a' })", "cursor")]
    [InlineData("storage.setAlarm(null)", "deleteAlarm")]
    [InlineData("env.Actor.getByName('a').add(undefined, 1)", "no undefined")]
    [InlineData("env.Actor.send('a', 'b', env.Actor.getByName('c'))", "no ActorStub")]
    [InlineData("env.Queue.send({ a: new Error() })", "no Error")]
    [InlineData("env.Queue.send({ a() {} })", "no function")]
    [InlineData("env.Queue.send({}, { contentType: 'text' })", "must be a string")]
    [InlineData("env.Queue.sendBatch([{ body: 1, delay: 1 }])", "option delay")]
    [InlineData("env.Topic.publish(new Blob(['a']))", "no Blob")]
    [InlineData("env.Topic.publish('a', { expiry: 1 })", "expiry")]
    [InlineData("env.Bucket.put('k', 'a', { md5: '00' })", "has the md5 0cc175b9")]
    [InlineData("env.Bucket.put('k', new Blob(['a']).stream(), { sha512: new ArrayBuffer(64) })", "has the sha512")]
    [InlineData("env.Bucket.put('k', 'a', { ssecKey: 'a' })", "ssecKey")]
    [InlineData("env.Bucket.put('k', 'a', { httpMetadata: { cacheExpiry: new Date() } })", "cacheExpiry")]
    [InlineData("env.Bucket.get('k', { range: { suffix: 1, offset: 1 } })", "offset")]
    [InlineData("env.Bucket.delete('k', { onlyIf: { etagMatches: 'e' } })", "onlyIf")]
    [InlineData("env.Bucket.list({ limit: NaN })", "no NaN")]
    [InlineData("env.Key.encrypt('a', { context: new Map([['a', 'b']]) })", "no Map")]
    [InlineData("env.Key.encrypt('a', { context: { user: undefined } })", "context.user")]
    [InlineData("env.Key.sign('a', { context: { a: 'b' } })", "context")]
    [InlineData("env.Graph.update('', new Map([['a', 1]]))", "not a Map")]
    [InlineData("env.Graph.query('', { a: { value: 'b', language: 'de' } })", "language")]
    [InlineData("env.Graph.keyValues().put('a', 'b', { expirationTtl: 1 })", "expirationTtl")]
    [InlineData("fetch(url, { dispatcher: {} })", "dispatcher")]
    [InlineData("fetch(url, { referrer: url })", "Referer")]
    [InlineData("fetch(url, { cache: 'other' })", "no-store")]
    public async Task What_would_be_ignored_is_refused_except_in_the_first_runtime(string expression, string message)
    {
        var (guest, old) = (Method(expression), Method(expression).InFirstRuntime().Responding(Success[..^1] + "[]"));
        Assert.Contains(message, (await RunAsync(guest, CallOutcome.Exception)).Detail);
        Assert.Empty(guest.HostCalls);
        await RunAsync(old);
        Assert.Single(old.HostCalls);
    }

    [JavaScriptTheory]
    [InlineData("env.Bucket.put('k', 'a', { md5: '0CC175B9C0F1B6A831C399E269772661' })", "bucket.put")]
    [InlineData($"env.Bucket.put('k', '1', {{ sha256: Uint8Array.fromBase64('{Sha256Of1}') }})", "bucket.put")]
    [InlineData("env.Queue.sendBatch([{ body: 1 }], { delaySeconds: 2 })", "'delaySeconds':2")]
    [InlineData("storage.put('k', { a: undefined, b: new Date(0) }, { noCache: true })", "|{'b':'1970-")]
    [InlineData("fetch(url, { cache: 'no-store' })", "['cache-control','no-cache']")]
    [InlineData($"fetch(url, {{ integrity: 'sha256-a sha256-{Sha256Of1}' }})", "fetch")]
    public async Task A_valid_option_passes(string expression, string request)
    {
        var guest = Method(expression).Responding(Success);
        await RunAsync(guest);
        Assert.Contains(request, Assert.Single(guest.HostCalls).Show());
    }

    [JavaScriptFact]
    public async Task The_strongest_hash_decides_about_integrity()
    {
        var guest = Method($"fetch(url, {{ integrity: 'sha256-{Sha256Of1} sha384-a' }})").Responding(Success);
        Assert.Contains("integrity", (await RunAsync(guest, CallOutcome.Exception)).Detail);
    }

    [JavaScriptTheory]
    [InlineData(0, "true")]
    [InlineData(1_000, "false")]
    public async Task Only_a_modified_object_has_a_body(int since, string hasBody)
        => Assert.Equal(hasBody, await Fetch($$"""
            const onlyIf = new Headers({ 'if-modified-since': new Date({{since}}).toUTCString() });
            return Response.json('body' in await env.Bucket.get('k', { onlyIf }));
            """).Responding(Success).BodyAsync());

    [JavaScriptTheory]
    [InlineData("controller.abort()", "true", "AbortError")]
    [InlineData("0", "false", "1")]
    public async Task Timers_run_during_a_fetch_and_may_abort_it(string action, string aborts, string result)
    {
        var guest = Fetch($$"""
            const controller = new AbortController(), response = fetch('http://app.example', controller);
            setTimeout(() => {{action}}, 50);
            return response.catch(error => new Response(error.name));
            """);
        guest.Host = call =>
        {
            var head = call.ParseHead();
            guest.Now += head.Number("waitMs", 50, 50) ?? 0;
            return Task.FromResult(Parse(head.Has("waitMs") ? "{'pending':1}" : head.Flag("abort") ? "{}" : Success));
        };
        Assert.Equal(result, await guest.BodyAsync());
        Assert.Equal($"{{'op':'fetch','resume':1,'abort':{aborts}}}", guest.HostCalls.Last().Show());
    }

    static TestGuest Method(string expression) => new TestGuest($$"""
        const url = 'http://app.example';
        export class A { constructor({ storage }, env) { this.run = async () => { await {{expression}}; }; } }
        """).WithBindings();

    static Task<GuestResult> RunAsync(TestGuest guest, CallOutcome expected = CallOutcome.Ok)
        => guest.SendAsync("{'kind':'actor','class':'A','id':'a','method':'run'}|[]", expected);
}

using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

/// <summary>The translation between JavaScript's APIs and the host calls of docs/reference/app-abi.md.</summary>
public sealed class BindingTests
{
    const string Found = "'object':{'key':'k','size':9,'etag':'e','uploaded':0}";

    [JavaScriptTheory]
    [InlineData("env.Bucket.get('k')", "{'op':'bucket.get','binding':'Bucket','key':'k'}", "{}", "null")]
    [InlineData("env.Bucket.get('k', { range: new Headers({ range: 'bytes=2-4' }) }).then(o => o.text())",
        "{'range':{'offset':2,'length':3}}", "{" + Found + "}|abc", "'abc'")]
    [InlineData("env.Bucket.get('k', { range: new Headers({ range: 'bytes=-4' }) })",
        "{'range':{'suffix':4}}", "{" + Found + ",'range':{'offset':5,'length':4}}", "{'range':{'offset':5}}")]
    [InlineData("env.Bucket.get('k', { onlyIf: new Headers({ 'if-none-match': 'W/\"e\"' }) }).then(o => 'body' in o)",
        "{'onlyIf':{'etagDoesNotMatch':'e'}}", "{" + Found + ",'conditionFailed':true}", "false")]
    [InlineData("env.Bucket.put('k', new Blob(['a']).stream(), { httpMetadata: Response.json(1).headers })",
        "{'httpMetadata':{'contentType':'application/json'}}|a", "{'conditionFailed':true}", "null")]
    [InlineData("env.Queue.send('a', { contentType: 'text', delaySeconds: 3 })",
        "{'messages':[{'body':'a','delaySeconds':3}]}", "{}", "null")]
    [InlineData("env.Topic.publish({ a: 1 }, { topic: 't' })", "{'topic':'t'}|{'a':1}", "{}", "null")]
    [InlineData("env.Graph.query('ASK {}', { a: 'urn:a', b: new URL('urn:b') })",
        "{'values':{'a':{'type':'literal'},'b':{'type':'uri'}}}|ASK {}", "{}|{'boolean':true}", "{'boolean':true}")]
    [InlineData("env.Key.verify('a', Uint8Array.of(0, 1).subarray(1))",
        "{'op':'key.verify','signature':'AQ=='}|a", "{'valid':false}", "false")]
    [InlineData("(await env.Actor.getByName('a')).add(1, undefined)", "{'id':'a','method':'add'}|[1]", "{}|2", "2")]
    [InlineData("env.Bucket.delete('k').catch(e => [e.code, e.retryable, e.stack.includes('index.js')])",
        "{'keys':['k']}", "{'error':{'code':'Busy','message':'m','retryable':true}}", "['Busy',true,true]")]
    [InlineData("fetch('http://app.example', { method: 'put', body: 'a' }).then(async r => [r.ok, await r.text()])",
        "{'method':'PUT','url':'http://app.example/'}|a", "{'status':404,'headers':[]}|b", "[false,'b']")]
    [InlineData("fetch('http://app.example', { signal: AbortSignal.timeout(50) }).catch(e => e.name)",
        "{'timeoutMs':50}", "{'error':{'code':'TimedOut','message':'m'}}", "'TimeoutError'")]
    public async Task A_method_makes_one_host_call(string expression, string request, string response, string result)
    {
        var guest = Fetch($"return Response.json(await {expression} ?? null);").Responding(response);
        var body = (await guest.SendAsync()).Output.Body;
        AssertJson(result, Show(body));
        var (expected, actual) = (Parse(request), Assert.Single(guest.HostCalls));
        AssertJson(Show(expected.Head), Show(actual.Head));
        Assert.Equal(Show(expected.Body), Show(actual.Body));
    }

    [JavaScriptTheory]
    [InlineData("env.Bucket.put('k', { a: 1 })", "must be a string")]
    [InlineData("env.Bucket.put('k', 'a', { onlyIf: { uploadedBefore: new Date() } })", "uploadedBefore")]
    [InlineData("env.Bucket.put('k', 'a', { onlyIf: new Headers({ 'if-unmodified-since': 'x' }) })", "Unmodified")]
    [InlineData("env.Queue.send({ a: new Map() })", "has no Map")]
    [InlineData("env.Graph.query('', { a: null })", "The value of ?a")]
    [InlineData("env.Actor.getByName(null).add()", "id of an actor")]
    [InlineData("fetch('http://app.example', { signal: AbortSignal.abort('stopped') })", "stopped")]
    public async Task An_invalid_argument_has_no_effect(string expression, string message)
    {
        var guest = Fetch($"await {expression};");
        Assert.Contains(message, (await guest.SendAsync(Get, CallOutcome.Exception)).Detail);
        Assert.Empty(guest.HostCalls);
    }

    [JavaScriptFact]
    public async Task A_large_batch_is_split()
    {
        var guest = Fetch("await env.Queue.sendBatch(Array(21).fill({ body: 1 })); return new Response();");
        await guest.SendAsync();
        Assert.Equal([10, 10, 1], guest.HostCalls.Select(call => call.Show().Split("'body'").Length - 1));
    }
}

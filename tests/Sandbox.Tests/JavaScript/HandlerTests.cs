using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

public sealed class HandlerTests
{
    const string Batch = """
        {'kind':'queue','queue':'q','arn':'arn:q','messages':[
          {'id':'a','body':'[1]','timestamp':5,'attempts':1,'source':'queue'},
          {'id':'b','body':'text','timestamp':5,'attempts':2,'source':'queue'}]}
        """;

    const string Cart = """
        export class Cart {
          constructor(ctx) { this.ctx = ctx; }
          async add(n) { return [this.ctx.id, await this.ctx.storage.get('sum') ?? n]; }
          forget() { this.ctx.storage.put('a', 1); }
        }
        """;

    [JavaScriptTheory]
    [InlineData("if (a.body[0] !== 1 || b.body !== 'text') throw 'wrong';", "[]")]
    [InlineData("a.retry(); a.ack();", "['a']")]
    [InlineData("batch.retryAll(); b.ack();", "['a']")]
    [InlineData("a.ack(); throw new Error();", "['b']")]
    [InlineData("ctx.waitUntil(new Promise(r => setTimeout(r, 5)).then(b.retry));", "['b']")]
    [InlineData("setTimeout(b.retry, 5);", "['b']")]
    [InlineData("a.ack(); Promise.reject('not awaited');", "['b']")]
    [InlineData("fetch('http://a/').then(b.retry, b.retry); return Promise.resolve();", "['b']")]
    [InlineData("return { batchItemFailures: [{ itemIdentifier: b.id }] };", "['b']")]
    [InlineData("a.retry({ delaySeconds: 7 }); batch.retryAll();", "['a','b'],'delays':{'a':7}")]
    public async Task A_queue_handler_decides_about_each_message(string code, string retry)
    {
        var guest = new TestGuest($"export function queue(batch, _, ctx) {{ const [a, b] = batch.messages; {code} }}");
        Assert.Equal($"{{'retry':{retry}}}", (await guest.SendAsync(Batch)).Output.Show());
    }

    [JavaScriptTheory]
    [InlineData("(...all) => setTimeout(all[2], 5, null, 7)", "7", "")]
    [InlineData("(e, c, done) => { setTimeout(console.log, 5, 'late'); }", "null", "late")]
    [InlineData("(e, c, done) => { setTimeout(console.log, 5, 'late'); done(null, 7); done(null, 8); }", "7", "late")]
    [InlineData("(e, c, done) => { AbortSignal.timeout(5).onabort = console.log; done(null, 7); }", "7", "")]
    [InlineData("(e, c, f) => { c.callbackWaitsForEmptyEventLoop = false; setTimeout(c.fail); f(null, 7); }", "7", "")]
    [InlineData("(e, c) => { setTimeout(console.log, 5, 'late'); c.succeed(7); }", "7", "")]
    [InlineData("(e, c) => { setTimeout(c.done, 5, null, 7); }", "7", "")]
    [InlineData("(e, c, done) => ({ then: resolve => setTimeout(resolve, 5, 7) })", "7", "")]
    [InlineData("() => { setInterval(console.log, 5, 'late'); return 7; }", "7", "")]
    [InlineData("(e, c, f) => { const t = setInterval(() => f(clearInterval(t), 7), 5); return {}; }", "7", "")]
    public async Task A_Lambda_handler_ends_as_its_style_requires(string handler, string value, string log)
    {
        var result = await new TestGuest($"export const handler = {handler};").ExpectAsync(CallOutcome.Ok);
        Assert.Equal((value, log), (Show(result.Output.Body), result.Log.Trim()));
    }

    [JavaScriptTheory]
    [InlineData("handler = (...all) => { setTimeout(all[2], 5, 'failed'); }", "Exception")]
    [InlineData("handler = (e, c) => { setTimeout(c.fail, 5); }", "Exception")]
    [InlineData("handler = () => { setTimeout(() => null.a, 5); return 'early'; }", "Exception")]
    [InlineData("handler = async () => { [1].forEach(async () => null.a); }", "Exception")]
    [InlineData("handler = async function* () {}", "BadAnswer")]
    [InlineData("queue = async () => { Promise.reject(1); }, scheduled = queue", "Exception")]
    [InlineData("fetch = () => new Response()", "Exception")]
    public async Task A_queued_event_fails_unless_it_was_handled(string export, string outcome)
    {
        var guest = new TestGuest($"export const {export};");
        string[] events = [Batch, "{'kind':'scheduled','scheduledTime':5}", "{'kind':'invoke','queued':true}"];
        foreach (var queued in events)
            await guest.SendAsync(queued, Enum.Parse<CallOutcome>(outcome));
    }

    [JavaScriptFact]
    public async Task A_configured_handler_receives_all_events()
    {
        var guest = new TestGuest("""
            export const run = async () => console.log('run'), queue = () => {}, fetch = queue, scheduled = queue;
            export default { run: queue };
            """);
        guest.Manifest = guest.Manifest with { Function = new("nodejs22.x", "index.run", "none", "", new("", "", 0)) };
        foreach (var message in (string[])[Batch, Get, "{'kind':'scheduled','scheduledTime':5}"])
            Assert.Equal("run\n", (await guest.SendAsync(message)).Log);
    }

    [JavaScriptFact]
    public async Task A_function_of_the_first_runtime_keeps_the_handler_of_its_default_export()
    {
        var guest = new TestGuest("export const run = () => 1; export default { run: () => 2 };").InFirstRuntime();
        guest.Manifest = guest.Manifest with { Function = new("nodejs22.x", "index.run", "none", "", new("", "", 0)) };
        Assert.Equal("2", await guest.ValueAsync());
    }

    [JavaScriptFact]
    public async Task A_function_of_the_first_runtime_keeps_its_responses_but_loses_no_message()
    {
        var guest = new TestGuest("""
            exports.run = (e, c, done) => { console.log('run'); setTimeout(c.fail, 5); done(false); };
            exports.queue = () => {};
            exports.fetch = () => new Response('own');
            """);
        guest.Manifest = guest.Manifest with
        {
            Runtime = null,
            Function = new("nodejs22.x", "index.run", "none", "", new("", "", 0)),
        };
        Assert.Equal(("own", "run\n"), (await guest.BodyAsync(), (await guest.SendAsync(Batch)).Log));
    }

    [JavaScriptFact]
    public async Task An_actor_exposes_only_its_own_methods()
    {
        var guest = new TestGuest(Cart);
        Assert.Equal("['c',3]", await guest.BodyAsync(ActorEvent("add")));
        foreach (var name in (string[])["constructor", "toString", "ctx", "missing"])
            Assert.Contains("has no method", (await guest.SendAsync(ActorEvent(name), CallOutcome.Exception)).Detail);
    }

    [JavaScriptFact]
    public async Task A_failed_write_without_await_fails_the_transaction()
    {
        var guest = new TestGuest(Cart).Responding("{'error':{'code':'OverLimit','message':'too large'}}");
        Assert.Contains("too large", (await guest.SendAsync(ActorEvent("forget"), CallOutcome.Exception)).Detail);
    }

    [JavaScriptFact]
    public async Task Reduce_receives_all_pages_of_results()
    {
        var guest = new TestGuest("export const reduce = (all, last) => [all, last];").Responding("{}|[1,2]", "{}|[3]");
        Assert.Equal("[[1,2,3],9]", await guest.BodyAsync("{'kind':'reduce','round':2,'count':3,'previous':9}"));
        Assert.Equal("{'op':'job.results','from':2}", guest.HostCalls.Last().Show());
    }

    [JavaScriptFact]
    public async Task A_Lambda_handler_receives_payload_2() => AssertJson(
        """
        {'version':'2.0','rawPath':'/a%20b','queryStringParameters':{'q':'1,2'},'cookies':['a=1','b=2'],'body':'aGk=',
         'isBase64Encoded':true,'requestContext':{'requestId':'call','http':{'method':'PUT'}}}
        """,
        await TestGuest.Handler("return event;").Responding("{'id':'call'}").BodyAsync(
            "{'kind':'http','method':'PUT','url':'http://a/a%20b?q=1&q=2','headers':[['Cookie','a=1; b=2']]}|hi"));

    [JavaScriptFact]
    public async Task A_Lambda_result_becomes_a_response()
    {
        var guest = TestGuest.Handler("""
            const headers = { 'Content-Type': 'a/b' };
            return { statusCode: 201, headers, cookies: ['a', 'b'], body: 'aGk=', isBase64Encoded: true };
            """);
        Assert.Equal(
            "{'status':201,'headers':[['content-type','a/b'],['set-cookie','a'],['set-cookie','b']]}|hi",
            (await guest.SendAsync()).Output.Show());
    }

    [JavaScriptFact]
    public async Task Batch_item_failures_must_name_messages_of_the_batch()
    {
        static TestGuest Failing(string id)
            => TestGuest.Handler($"return {{ batchItemFailures: [{{ itemIdentifier: {id} }}] }};");
        Assert.Equal("{'retry':['b']}", (await Failing("event.Records[1].messageId").SendAsync(Batch)).Output.Show());
        await Failing("'other'").SendAsync(Batch, CallOutcome.BadAnswer);
    }

    [JavaScriptFact]
    public async Task A_Lambda_handler_receives_topic_messages_one_by_one()
    {
        var guest = TestGuest.Handler("if (event[0] === 1) throw new Error();");
        var result = await guest.SendAsync(Batch.Replace(":'queue'}", ":'topic'}"));
        Assert.Equal("{'retry':['a']}", result.Output.Show());
    }

    [JavaScriptFact]
    public async Task Logging_a_Lambda_context_does_not_reveal_secrets()
    {
        var guest = TestGuest.Handler("console.log(context); return [context.env.TOKEN, process.env.TOKEN];");
        guest.Secrets["TOKEN"] = "canary";
        var result = await guest.ExpectAsync(CallOutcome.Ok);
        Assert.Equal("['canary','canary']", Show(result.Output.Body));
        Assert.Contains("functionName: 'test'", result.Log);
        Assert.DoesNotContain("canary", result.Log);
    }

    static string ActorEvent(string method) => $"{{'kind':'actor','class':'Cart','id':'c','method':'{method}'}}|[3]";
}

using static QuilActors.Sandbox.Tests.JavaScript.Guests;

namespace QuilActors.Sandbox.Tests.JavaScript;

public sealed class EventLoopTests
{
    [JavaScriptFact]
    public async Task The_response_is_sent_before_the_work_of_waitUntil_and_survives_its_failure()
    {
        var guest = Fetch("ctx.waitUntil(env.Queue.send(1)); return new Response('sent');");
        GuestMessage? atHostCall = null;
        guest.Host = _ =>
        {
            atHostCall = guest.EarlyOutput;
            return Task.FromResult(GuestMessage.Error("OverLimit", "full"));
        };
        Assert.Contains("Uncaught (in waitUntil) Error [OverLimit]: full", (await guest.SendAsync()).Log);
        Assert.EndsWith("|sent", atHostCall?.Show());
    }

    [JavaScriptFact]
    public async Task A_binding_call_without_await_completes_before_the_response()
    {
        var guest = Fetch("env.Queue.send(1).then(() => env.Queue.send(2)); return new Response();");
        await guest.SendAsync();
        Assert.Equal(2, guest.HostCalls.Count);
        Assert.Null(guest.EarlyOutput);
    }

    [JavaScriptFact]
    public async Task Timers_run_in_order_and_end_with_their_call()
    {
        var guest = Fetch("""
            for (const ms of [4000, 2000, 1000]) setTimeout(console.log, ms, ms);
            return new Promise(resolve => setTimeout(resolve, 3000, new Response()));
            """);
        Assert.Equal("1000\n2000\n", (await guest.SendAsync()).Log);
        Assert.Equal("1000\n2000\n", (await guest.SendAsync()).Log);
        Assert.Equal(TestGuest.StartTime + 6000, guest.Now);
    }

    [JavaScriptTheory]
    [InlineData("return 'text';", "BadAnswer", "must return a Response, not string")]
    [InlineData("throw { a: 1 };", "Exception", "{ a: 1 }")]
    [InlineData("await new Promise(() => setTimeout(() => null.a));", "Exception", "index.js:1")]
    [InlineData("ctx.waitUntil(new Promise(() => {})); throw 'first';", "Exception", "first")]
    [InlineData(
        "return new Response(new ReadableStream({ pull: c => c.enqueue(new Uint8Array(1 << 20)) }));",
        "AnswerTooLarge", "6")]
    public async Task A_faulty_handler_gets_a_named_outcome(string code, string outcome, string detail)
        => Assert.Contains(detail, (await Fetch(code).SendAsync(Get, Enum.Parse<CallOutcome>(outcome))).Detail);

    [JavaScriptTheory]
    [InlineData("Promise.reject('lost'); Promise.reject('caught').catch(() => {})", "^Uncaught .in promise. lost\n$")]
    [InlineData("console.log('%s has %d%%', 'a', '5', [1])", @"^a has 5% \[ 1 ]")]
    [InlineData("const a = {}; a.a = a; console.log(a, request)", "Circular.*Request { method: 'GET'")]
    [InlineData("console.error(new Error('a', { cause: 'b' }))", @"^Error: a\n.*index.js:1:\d+\)\nCaused by: b")]
    public async Task The_log_is_readable(string code, string pattern)
        => Assert.Matches(pattern, (await Fetch($"{code}; return new Response();").SendAsync()).Log);
}

namespace QuilActors.Sandbox.Tests;

public sealed class ScriptLimitTests
{
    [JavaScriptTheory]
    [InlineData("OutOfFuel", "for (;;) try { for (;;); } catch {}")]
    [InlineData("OutOfFuel", "for (;;) await 0;")]
    [InlineData("OutOfFuel", "/^(a+)+$/.test('a'.repeat(50) + '!');")]
    [InlineData("OutOfFuel", "for (;;) new URL('https://example.com/a/long/enough/path?with=query');")]
    [InlineData("OutOfMemory", "for (const all = []; ;) all.push(new Uint8Array(1 << 20));")]
    [InlineData("OutOfMemory", "for (let list; ;) list = { list };")]
    [InlineData("OutOfMemory", "for (;;) globalThis.list = { next: globalThis.list };")]
    [InlineData("OutOfMemory", "new Uint8Array(1e9);")]
    [InlineData("NeverAnswers", "await new Promise(() => {});")]
    [InlineData("Exception", "throw new TypeError('no');")]
    public async Task A_failure_has_its_outcome_and_the_next_call_succeeds(string outcome, string code)
    {
        var guest = TestGuest.Handler($"if (event) {{ {code} }} return 1;");
        guest.Limits = guest.Limits with { Fuel = 300_000_000, MemoryBytes = 8 << 20 };
        await guest.ExpectAsync(Enum.Parse<CallOutcome>(outcome), "true");
        Assert.Equal("1", await guest.ValueAsync("false"));
    }

    [JavaScriptTheory]
    [InlineData("const down = () => down() + 1; down();")]
    [InlineData("const down = async () => await down() + 1; await down();")]
    [InlineData("JSON.parse('['.repeat(200000));")]
    [InlineData("let a = []; for (let i = 0; i < 100000; i++) a = [a]; a.flat(Infinity);")]
    [InlineData("let a = []; for (let i = 0; i < 100000; i++) a = [a]; structuredClone(a);")]
    public async Task Unbounded_recursion_ends_only_its_own_call(string code)
    {
        var guest = TestGuest.Handler($"if (event) {{ {code} }} return 1;");
        var result = await guest.InvokeAsync("true");
        Assert.Matches("^(StackOverflow|Exception RangeError)", $"{result.Outcome} {result.Detail}");
        Assert.Equal("1", await guest.ValueAsync("false"));
    }

    [JavaScriptFact]
    public async Task Fuel_may_run_out_inside_a_host_function()
    {
        var guest = TestGuest.Handler("for (;;) console.log(event);");
        for (var fuel = 1; fuel < 1_000_000; fuel += 19_997)
        {
            guest.CallLimits = guest.Limits with { Fuel = fuel };
            await guest.ExpectAsync(CallOutcome.OutOfFuel, $"\"{new string('é', 500)}\"");
        }
    }

    [JavaScriptFact]
    public async Task A_flooded_log_is_truncated_and_survives_the_trap()
    {
        var guest = TestGuest.Handler("for (;;) console.log('é'.repeat(500));");
        guest.Limits = guest.Limits with { Fuel = 100_000_000 };
        var log = (await guest.ExpectAsync(CallOutcome.OutOfFuel)).Log;
        Assert.InRange(System.Text.Encoding.UTF8.GetByteCount(log) - AppLimits.LogBytesMax, 0, 100);
        Assert.EndsWith("[log truncated: a call may write 64 KiB]\n", log, StringComparison.Ordinal);
    }

    [JavaScriptFact]
    public async Task An_oversized_output_is_refused()
        => await TestGuest.Handler("return 'a'.repeat(6 << 20);").ExpectAsync(CallOutcome.AnswerTooLarge);

    [JavaScriptFact]
    public async Task The_deadline_cannot_be_caught()
    {
        var guest = TestGuest.Handler("for (;;) try { for (;;); } catch {}");
        guest.Limits = AppLimits.Highest with { Time = TimeSpan.FromMilliseconds(100) };
        await guest.ExpectAsync(CallOutcome.TimedOut);
    }

    [JavaScriptTheory]
    [InlineData("OutOfMemory", "new Uint8Array(1e9);")]
    [InlineData("NeverAnswers", "await new Promise(() => {});")]
    public async Task Limits_apply_to_the_top_level(string outcome, string code)
        => Assert.Matches($"^index.js: {outcome}", await new TestGuest(code).LoadErrorAsync());

    [JavaScriptFact]
    [Trait("speed", "slow")]
    public Task An_endless_top_level_runs_out_of_fuel() => Limits_apply_to_the_top_level("OutOfFuel", "for (;;);");
}

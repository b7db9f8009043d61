namespace QuilActors.Sandbox.Tests;

public sealed class WasiTests
{
    [Theory]
    [InlineData("Ok", "(call $head) (call $exit (i32.const 0)) unreachable", "")]
    [InlineData("Exception", "(call $head) (call $exit (i32.const 3))", "status 3")]
    [InlineData("OutOfFuel", "(loop br 0)", "fuel")]
    [InlineData("OutOfFuel", "(loop (drop (call $random (i32.const 0) (i32.const 1000000))) br 0)", "fuel")]
    [InlineData("OutOfFuel", "(loop (drop (call $ask (i32.const 32) (i32.const 3))) br 0)", "fuel")]
    [InlineData("StackOverflow", "call $main", "stack")]
    [InlineData("OutOfMemory", "(loop (br_if 0 (i32.ge_s (memory.grow (i32.const 9)) (i32.const 0)))) unreachable", "")]
    [InlineData("Trap", "unreachable", "unreachable")]
    [InlineData("Trap", "(drop (i32.load (i32.const -4)))", "out of bounds")]
    [InlineData("Trap", "(drop (call $ask (i32.const -9) (i32.const 99)))", "out of bounds")]
    [InlineData("Trap", "(call $write (i32.const 1) (i32.const 0) (i32.const -1))", "out of bounds")]
    [InlineData("AnswerTooLarge", "(loop (call $write (i32.const 1) (i32.const 0) (i32.const 99999)) br 0)", "6 MiB")]
    public async Task Each_way_to_end_has_its_outcome(string outcome, string body, string detail)
    {
        var guest = Wat.Command(body);
        guest.Limits = guest.Limits with { Fuel = 10_000_000 };
        var result = await guest.ExpectAsync(Enum.Parse<CallOutcome>(outcome));
        Assert.Contains(detail, result.Detail, StringComparison.Ordinal);
        Assert.InRange(result.MemoryBytes, 8 << 20, guest.Limits.MemoryBytes);
    }

    [Theory]
    [InlineData("Ok", "{}")]
    [InlineData("Ok", "{ \"error\": null, \"a\": {\"error\": 1} }\r\nbody")]
    [InlineData("Exception", "{ \"a\": 1, \"error\": {\"message\": 5} }")]
    [InlineData("Exception", "{\"error\": \"text\"}")]
    [InlineData("Exception", "{\"error\": {\"outcome\": \"RunnerLost\"}}")]
    [InlineData("Exception", "{\"error\": {\"message\": \"\\ud800\"}}")]
    [InlineData("BadAnswer", "")]
    [InlineData("BadAnswer", "Hello, world\n")]
    [InlineData("BadAnswer", "[]")]
    [InlineData("BadAnswer", "{\n}")]
    [InlineData("BadAnswer", "{}body")]
    public async Task The_head_of_the_output_decides_the_outcome(string outcome, string output)
    {
        var result = await Wat.Command("call $echo").RunAsync(new(System.Text.Encoding.UTF8.GetBytes(output)));
        Assert.Equal(outcome, result.Outcome.ToString());
    }

    [Fact]
    public async Task A_body_may_have_exactly_6_MiB()
    {
        var (guest, body) = (Wat.Command("call $echo"), new string('a', AppLimits.MessageBytesMax));
        Assert.Equal(body, await guest.ValueAsync(body));
        await guest.ExpectAsync(CallOutcome.AnswerTooLarge, body + "a");
    }

    [Fact]
    public async Task Host_calls_beyond_the_limit_do_not_reach_the_node()
    {
        var guest = Wat.Command(
            "(loop (br_if 0 (i32.eq (call $ask (i32.const 32) (i32.const 3)) (i32.const 3)))) (call $head)"
            + Wat.RelayHostCall);
        Assert.Contains("TooManyCalls", await guest.ValueAsync(), StringComparison.Ordinal);
        Assert.Equal(AppLimits.HostCallsMax, guest.HostCalls.Count);
    }

    [Fact]
    public async Task An_oversized_host_call_does_not_reach_the_node()
    {
        var guest = Wat.Command("call $head "
            + Wat.RelayHostCall.Replace("(i32.const 3)", "(i32.const 6291460)", StringComparison.Ordinal));
        Assert.Contains("TooLarge", await guest.ValueAsync(), StringComparison.Ordinal);
        Assert.Empty(guest.HostCalls);
    }

    [Theory]
    [InlineData("(loop br 0)")]
    [InlineData("(loop (memory.fill (i32.const 0) (i32.const 1) (i32.const 8000000)) br 0)")]
    [InlineData(Wat.RelayHostCall)]
    public async Task The_deadline_ends_computing_and_waiting(string body)
    {
        var guest = Wat.Command(body);
        guest.Host = _ => new TaskCompletionSource<GuestMessage>().Task;
        guest.Limits = AppLimits.Highest with { Time = TimeSpan.FromMilliseconds(100) };
        await guest.ExpectAsync(CallOutcome.TimedOut);
    }

    [Theory]
    [InlineData("(component)", "components are not supported")]
    [InlineData("(module)", "does not export _start")]
    [InlineData("(module (import \"env\" \"system\" (func)))", "imports env.system")]
    [InlineData("(module (func (result i32)))", "type mismatch")]
    [InlineData("(module (memory 1 1 shared))", "threads")]
    [InlineData("(module (func (export \"_start\")) (memory (export \"memory\") 4000))", "limits.memory")]
    [InlineData("""
        (module (import "quil" "ask" (func)) (func (export "_start")) (memory (export "memory") 1))
        """, "quil::ask")]
    public async Task A_module_that_cannot_run_is_refused_when_loaded(string module, string reason)
    {
        var message = await Wat.Of(module).LoadErrorAsync();
        Assert.StartsWith("main.wasm: ", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task With_receipts_NaNs_are_the_same_on_every_processor()
    {
        var guest = Wat.Command("""
            (f32.store (i32.const 64) (f32.div (f32.load (i32.const 64)) (f32.load (i32.const 64))))
            (call $head) (call $write (i32.const 1) (i32.const 64) (i32.const 4))
            """);
        guest.Manifest = guest.Manifest with { HasReceipts = true };
        Assert.Equal(0x7fc00000, BitConverter.ToInt32((await guest.InvokeAsync()).Output.Body.Span));
    }
}

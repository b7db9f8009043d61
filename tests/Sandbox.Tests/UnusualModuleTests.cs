namespace QuilActors.Sandbox.Tests;

/// <summary>Protections that depend on the defaults of Wasmtime, which an upgrade could change.</summary>
public sealed class UnusualModuleTests
{
    [Fact]
    public async Task Bulk_memory_operations_outside_a_loop_are_interrupted()
    {
        const string Fill = "(memory.fill (i32.const 0) (i32.const 1) (i32.const 8000000))";
        var guest = Wat.Command(string.Concat(Enumerable.Repeat(Fill, 100)) + " unreachable");
        guest.Limits = guest.Limits with { Fuel = 1_000_000 };
        await guest.ExpectAsync(CallOutcome.OutOfFuel);
    }

    [Fact]
    public async Task A_backtrace_omits_the_outer_frames_of_a_deep_stack()
    {
        var result = await Wat.Of("""
            (module (memory (export "memory") 1)
              (func $down (param i32)
                (if (local.get 0) (then (call $down (i32.sub (local.get 0) (i32.const 1))))) unreachable)
              (func $outermost (export "_start") (call $down (i32.const 100))))
            """).ExpectAsync(CallOutcome.Trap);
        Assert.Contains("down", result.Detail, StringComparison.Ordinal);
        Assert.DoesNotContain("outermost", result.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""(module (func (export "f") (param (ref func))))""")]
    [InlineData("""(module (type $t (func)) (table (export "t") 1 (ref null $t)))""")]
    [InlineData("""(module (func (export "f") (param v128)))""")]
    [InlineData("""(module (tag (export "t")))""")]
    public async Task An_export_of_a_rare_type_does_not_crash_the_check_of_a_module(string module)
        => Assert.StartsWith("main.wasm: ", await Wat.Of(module).LoadErrorAsync(), StringComparison.Ordinal);
}

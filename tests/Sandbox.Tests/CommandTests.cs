using System.Security.Cryptography;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Tests.Shared;
using Wasmtime;

namespace QuilActors.Sandbox.Tests;

/// <summary>Tasks in a real runner process.</summary>
public sealed class CommandTests
{
    const string Loop = "(loop (br 0))";

    static ITaskRunner Runner => TestGuest.SharedRunner.Tasks;

    [ClientFact("echo 'int main() {}' | clang --target=wasm32-wasi -x c -o /dev/null -")]
    [Trait("speed", "slow")]
    public async Task A_C_program_uses_files_and_its_result_depends_only_on_the_task()
    {
        var path = Path.GetTempFileName();
        await Tool.RunAsync(
            "clang", "--target=wasm32-wasi", "-o", path, Checkout.PathOf("tests/Sandbox.Tests/Programs/files.c"));
        var module = await File.ReadAllBytesAsync(path);
        File.Delete(path);
        var task = TaskOf(module) with { Arguments = ["files", "/with/a"], Shared = [new("with/a", "!"u8.ToArray())] };

        var (first, second) = (await RunAsync(module, task), await RunAsync(module, task));

        Assert.True(first.Outcome == WasiOutcome.Ok, $"{first}");
        Assert.Equal(["holes=abc\0e", "sub/joined=input!", "stdout=input 1577840400"],
            first.Files.Select(file => $"{file.Path}={TestGuest.Text(file.Content)}"));
        Assert.Equal((first.ComputeHash(), first.Log), (second.ComputeHash(), second.Log));
        Assert.NotEqual(first.Log, (await RunAsync(module, task with { Input = "other"u8.ToArray() })).Log);
    }

    [Theory]
    [InlineData("ExitError", "(call $exit (i32.const 3))")]
    [InlineData("Trap", "unreachable")]
    [InlineData("Trap", "(call $write (i32.const 1) (i32.const -1))")]
    [InlineData("OutOfFuel", Loop)]
    [InlineData("OutOfMemory", "(loop (br_if 0 (i32.ge_s (memory.grow (i32.const 1)) (i32.const 0)))) unreachable")]
    [InlineData("StackOverflow", "(call $recurse)")]
    [InlineData("OutputTooLarge", "(loop (call $write (i32.const 1) (i32.const 8000000)) (br 0))")]
    [InlineData("OutputTooLarge", "(drop (call $resize (call $create (i32.const 5)) (i64.const 0x4000001)))")]
    [InlineData("OutputTooLarge", "(drop (call $resize (call $create (i32.const 5)) (i64.const 0x7fffffffffffffff)))")]
    [InlineData("BadOutput", "(drop (call $create (i32.const 10))) (call $write (i32.const 1) (i32.const 1))")]
    [InlineData("BadOutput", "(drop (call $create (i32.const 13)))")]
    public async Task A_failure_has_a_name_and_the_error_output_but_no_files(string outcome, string body)
    {
        var module = ModuleOf($"(call $write (i32.const 2) (i32.const 3)) {body}");
        var result = await RunAsync(module, TaskOf(module));
        Assert.Equal((outcome, "out", 0), ($"{result.Outcome}", result.Log, result.Files.Count));
    }

    [Fact]
    public async Task A_failure_keeps_the_end_of_both_streams()
    {
        var module = ModuleOf("""
            (call $write (i32.const 1) (i32.const 99999)) (call $write (i32.const 1) (i32.const 10))
            (call $write (i32.const 2) (i32.const 3)) unreachable
            """);
        var result = await RunAsync(module, TaskOf(module));
        Assert.Equal(TaskLimits.LogBytesMax, result.Printed.Length);
        Assert.Equal("out\n--- standard output ---\nstdout", result.Transcript(runesEach: 6));
    }

    [Fact]
    [Trait("speed", "slow")]
    public async Task The_largest_module_runs()
    {
        var (code, module) = (ModuleOf(""), new byte[TaskLimits.ModuleBytesMax]);
        code.CopyTo(module, 0);
        // The rest is a custom section: its kind, its length in four bytes, and zeros.
        using (var section = new BinaryWriter(new MemoryStream(module, code.Length + 1, 4)))
            section.Write7BitEncodedInt(module.Length - code.Length - 5);
        Assert.Equal(WasiOutcome.Ok, (await RunAsync(module, TaskOf(module))).Outcome);
    }

    [Fact]
    public async Task The_largest_input_and_output_pass_through_the_runner()
    {
        var module = ModuleOf("(drop (call $resize (call $create (i32.const 5)) (i64.const 0x4000000)))");
        var result = await RunAsync(module, TaskOf(module) with { Input = new byte[TaskLimits.DataBytesMax] });
        Assert.Equal(TaskLimits.DataBytesMax, result.OutputBytes);
        Assert.InRange(result.Fuel, TaskLimits.DataBytesMax, 2L * TaskLimits.DataBytesMax);
    }

    [Fact]
    public async Task A_timeout_or_a_cancellation_ends_a_task_but_not_the_runner()
    {
        var module = ModuleOf(Loop);
        var task = TaskOf(module) with { Fuel = AppLimits.Highest.Fuel };
        var late = await Runner.RunAsync(task, () => Task.FromResult(module), TimeSpan.FromMilliseconds(1), default);
        Assert.Equal((WasiOutcome.TimedOut, false), (late.Outcome, late.IsDeterministic));
        var process = TestGuest.SharedRunner.ProcessId;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RunAsync(module, task, new(canceled: true)));
        Assert.Equal(process, TestGuest.SharedRunner.ProcessId);
    }

    [Theory]
    [InlineData("""(import "js" "eval" (func))""", "'eval' from 'js', which tasks do not have, and it does not export")]
    [InlineData("""(func (export "_start"))""", "does not export its memory")]
    [InlineData("""(memory (export "memory") 1) (func (export "_start")) (start 0)""", "start section")]
    [InlineData("""(memory (export "memory") 1) (func (export "_start")) (tag)""", "WebAssembly exceptions")]
    [InlineData("""(memory (export "memory") 1) (func (export "_start"))""", "incomplete", 1)]
    public async Task Other_modules_are_refused(string fields, string reason, int bytesCut = 0)
    {
        var module = Module.ConvertText($"(module {fields})")[..^bytesCut];
        var refusal = await Assert.ThrowsAsync<Refusal>(() => RunAsync(module, TaskOf(module)));
        Assert.Equal(IGuestRunner.InvalidCode, refusal.Code);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    static WasiTask TaskOf(byte[] module)
        => new(Runner.Engine, new(SHA256.HashData(module)), ["test"], 400_000_000, 16 << 20, "input"u8.ToArray(), []);

    static Task<WasiResult> RunAsync(byte[] module, WasiTask task, CancellationToken cancel = default)
        => Runner.RunAsync(task, () => Task.FromResult(module), Hang.Limit, cancel);

    /// <summary><c>$write</c> and <c>$create</c> take a number of bytes from the start of the data.</summary>
    static byte[] ModuleOf(string body) => Module.ConvertText($$"""
        (module
          (import "wasi_snapshot_preview1" "fd_write" (func $fd_write (param i32 i32 i32 i32) (result i32)))
          (import "wasi_snapshot_preview1" "fd_filestat_set_size" (func $resize (param i32 i64) (result i32)))
          (import "wasi_snapshot_preview1" "path_open"
            (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
          (import "wasi_snapshot_preview1" "proc_exit" (func $exit (param i32)))
          (memory (export "memory") 128)
          (data (i32.const 32) "out/stdout\\..")
          (func $recurse (call $recurse))
          (func $write (param i32 i32)
            (i32.store (i32.const 0) (i32.const 32)) (i32.store (i32.const 4) (local.get 1))
            (drop (call $fd_write (local.get 0) (i32.const 0) (i32.const 1) (i32.const 8))))
          (func $create (param i32) (result i32)
            (drop (call $open (i32.const 3) (i32.const 0) (i32.const 32) (local.get 0) (i32.const 1)
              (i64.const -1) (i64.const 0) (i32.const 0) (i32.const 8)))
            (i32.load (i32.const 8)))
          (func (export "_start") {{body}}))
        """);
}

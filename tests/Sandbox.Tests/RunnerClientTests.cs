using System.Diagnostics;
using System.Security.Cryptography;
using QuilActors.Tests.Shared;

namespace QuilActors.Sandbox.Tests;

public sealed class RunnerClientTests : IAsyncLifetime
{
    readonly TaskCompletionSource<string> _warning = new(TaskCreationOptions.RunContinuationsAsynchronously);
    readonly TestGuest _guest = Wat.Command(Wat.RelayHostCall);

    int ProcessId => _guest.Runner.ProcessId!.Value;

    public Task InitializeAsync()
    {
        _guest.Runner = TestGuest.NewRunner(warning => _warning.TrySetResult(warning));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync() => await _guest.Runner.DisposeAsync();

    [Fact]
    public async Task The_runner_lives_from_the_first_call_until_disposal()
    {
        Assert.Null(_guest.Runner.ProcessId);
        await _guest.ValueAsync();
        using var process = Process.GetProcessById(ProcessId);
        await _guest.Runner.DisposeAsync();
        Assert.True(process.HasExited);
        await _guest.ExpectAsync(CallOutcome.Unavailable);
        Assert.False(_warning.Task.IsCompleted);
    }

    [Fact]
    public async Task The_runner_has_no_inherited_secrets_and_guests_have_a_low_priority()
    {
        const int NicenessField = 18;
        Environment.SetEnvironmentVariable("RUNNER_TEST_SECRET", "1");
        await _guest.ValueAsync();
        var environment = File.ReadAllText($"/proc/{ProcessId}/environ");
        Assert.DoesNotContain("RUNNER_TEST_SECRET", environment, StringComparison.Ordinal);
        var threads = await Tool.RunAsync("sh", "-c", $"cat /proc/{ProcessId}/task/*/stat; true");
        Assert.Contains(threads.Split('\n').Select(line => line.Split(' ')),
            fields => fields is [_, "(guest)", ..] && int.Parse(fields[NicenessField], provider: null) >= 10);
    }

    [Fact]
    public async Task A_call_that_loses_its_runner_is_not_repeated_and_the_next_one_restarts_it()
    {
        _guest.Host = async request =>
        {
            if (_guest.HostCalls.Count == 1)
                await KillAsync();
            return request;
        };
        await _guest.ExpectAsync(CallOutcome.RunnerLost);
        Assert.Single(_guest.HostCalls);
        Assert.Contains("exit code 137", await _warning.Task.WaitAsync(Hang.Limit), StringComparison.Ordinal);
        await _guest.ValueAsync();
        await KillAsync();
        await _guest.ValueAsync();
    }

    [Fact]
    [Trait("speed", "slow")]
    public async Task A_runner_that_hangs_is_killed()
    {
        await _guest.ValueAsync();
        await Tool.RunAsync("sh", "-c", $"kill -STOP {ProcessId}");
        await Eventually.TrueAsync(async () => (await Tool.RunAsync("sh", "-c", $"cat /proc/{ProcessId}/task/*/stat"))
            .Contains("(guest) T", StringComparison.Ordinal));
        _guest.CallLimits = _guest.Limits with { Time = TimeSpan.FromMilliseconds(1) };
        var result = await _guest.ExpectAsync(CallOutcome.RunnerLost);
        Assert.Contains("5 s overdue", result.Detail, StringComparison.Ordinal);
        _guest.CallLimits = null;
        await _guest.ValueAsync();
    }

    [Fact]
    [Trait("speed", "slow")]
    public async Task An_overdue_call_fails_at_once_but_its_runner_first_finishes_compiling_a_command()
    {
        await _guest.ValueAsync();
        var hung = ProcessId;
        await Tool.RunAsync("sh", "-c", $"kill -STOP {hung}");
        await Eventually.TrueAsync(async () => (await Tool.RunAsync("sh", "-c", $"cat /proc/{hung}/task/*/stat"))
            .Contains("(guest) T", StringComparison.Ordinal));
        var module = Wasmtime.Module.ConvertText("""(module (memory (export "memory") 1) (func (export "_start")))""");
        var compiling = _guest.Runner.Tasks.CompileAsync(
            new(SHA256.HashData(module)), () => Task.FromResult(module), default);
        _guest.CallLimits = _guest.Limits with { Time = TimeSpan.FromMilliseconds(1) };
        await _guest.ExpectAsync(CallOutcome.RunnerLost);

        await Tool.RunAsync("sh", "-c", $"kill -CONT {hung}");
        await compiling.WaitAsync(Hang.Limit);
        Assert.Null(_guest.Runner.ProcessId);
        await Eventually.TrueAsync(() => Task.FromResult(!Directory.Exists($"/proc/{hung}")));
    }

    [Fact]
    public async Task Signals_that_stop_a_node_let_its_calls_finish()
    {
        _guest.Host = async request =>
        {
            await Tool.RunAsync("sh", "-c", $"for name in INT TERM HUP; do kill -s $name {ProcessId}; done");
            return request;
        };
        await _guest.ValueAsync();
        await _guest.ValueAsync();
        Assert.False(_warning.Task.IsCompleted);
    }

    [Fact]
    public async Task Calls_run_concurrently_and_each_reaches_only_its_own_host()
    {
        const int Calls = 64;
        var (waiting, allWait) = (0, new TaskCompletionSource());
        await Task.WhenAll(Enumerable.Range(0, Calls).Select(async number =>
        {
            var guest = Wat.Command(Wat.RelayHostCall);
            (guest.Runner, guest.Manifest) = (_guest.Runner, _guest.Manifest);
            guest.Host = async _ =>
            {
                if (Interlocked.Increment(ref waiting) == Calls)
                    allWait.SetResult();
                await allWait.Task;
                return TestGuest.Message("{}", $"{number}");
            };
            Assert.Equal($"{number}", await guest.ValueAsync());
        }));
    }

    [Fact]
    public async Task Unreadable_code_is_unavailable_and_is_read_again()
    {
        var reads = 0;
        _guest.Runner = new("", (_, _) => throw new IOException($"read {++reads}"), _ => { });
        await _guest.ExpectAsync(CallOutcome.Unavailable);
        Assert.Equal("main.wasm could not be read: read 2", (await _guest.InvokeAsync()).Detail);
    }

    [Fact]
    public async Task Invalid_code_is_not_loaded_again_for_every_call()
    {
        var reads = 0;
        _guest.Runner = new("", (_, _) => Task.FromResult(new byte[++reads]), _ => { });
        Assert.Contains("not a WebAssembly module", await _guest.LoadErrorAsync(), StringComparison.Ordinal);
        await _guest.ExpectAsync(CallOutcome.Unavailable);
        Assert.Equal(1, reads);
    }

    [Fact]
    public async Task The_runner_cleans_up_and_exits_when_its_node_is_gone()
    {
        using var process = ChildProcess.Start(ChildProcess.RunVerb, "");
        var socket = (await process.StandardOutput.ReadLineAsync())!;
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(socket));
        process.StandardInput.Close();
        await process.WaitForExitAsync().WaitAsync(Hang.Limit);
        Assert.Equal((0, false), (process.ExitCode, Directory.Exists(Path.GetDirectoryName(socket))));
    }

    [Fact]
    public void Restarts_slow_down_until_a_runner_has_lasted_a_minute()
    {
        var (backoff, now) = (new RestartBackoff(), TimeSpan.Zero);
        double Restart(int afterSeconds)
        {
            var delay = backoff.NextDelay(now += TimeSpan.FromSeconds(afterSeconds));
            now += delay;
            return delay.TotalSeconds;
        }
        int[] lifetimes = [0, 0, 0, 0, 0, 0, 0, 3, 60, 0];
        Assert.Equal([0, 0.25, 0.5, 1, 2, 4, 8, 5, 0, 0.25], lifetimes.Select(Restart).ToArray());
        Assert.Equal((true, false), (backoff.IsWaiting(now), backoff.IsWaiting(now + TimeSpan.FromSeconds(0.5))));
    }

    async Task KillAsync()
    {
        using var process = Process.GetProcessById(ProcessId);
        process.Kill();
        await process.WaitForExitAsync();
    }
}

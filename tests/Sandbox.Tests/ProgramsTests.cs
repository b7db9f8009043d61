using System.Diagnostics;

namespace QuilActors.Sandbox.Tests;

public sealed class ProgramsTests
{
    [Fact]
    public async Task A_program_gets_its_input_and_only_the_start_of_each_output_is_kept()
    {
        var start = Shell("cat; seq 100000 >&2; exit 3");
        Assert.Equal(new(3, "inpu", "1\n2\n"), await Programs.RunAsync(start, default, "input", charsMax: 4));
    }

    [Fact]
    public async Task A_cancelled_program_is_not_awaited()
    {
        using var stop = new CancellationTokenSource();
        var running = Programs.RunAsync(Shell("tail -f /dev/null"), stop.Token);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    [Fact]
    public async Task A_missing_program_gives_no_answer()
    {
        Assert.Null(Programs.TryRun(new("/no/such/program")));
        Assert.Null(await Programs.QueryAsync("/no/such/program", [], default));
        Assert.Equal(new(0, "a\n", ""), Programs.TryRun(Shell("echo a")));
    }

    static ProcessStartInfo Shell(string script) => new("/bin/sh", ["-c", script]);
}

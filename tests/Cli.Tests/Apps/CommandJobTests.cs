using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Apps;

[Collection(nameof(RunningNetwork))]
public sealed class CommandJobTests(RunningNetwork network)
{
    /// <summary>Copies its input to both output streams, and fails if it has three bytes or a shared file is missing.
    /// </summary>
    const string Echo = """
        #include <unistd.h>
        int main(void) {
          char text[99];
          int length = read(0, text, sizeof text);
          write(1, text, length);
          write(2, text, length);
          return length == 3 || access("/with/a", R_OK) != 0;
        }
        """;

    readonly string _file = Path.Combine(network.Home, "echo.txt");

    [ClientFact("echo 'int main() {}' | clang --target=wasm32-wasi -x c -o /dev/null -")]
    [Trait("speed", "slow")]
    public async Task A_command_shows_its_failed_task_and_then_computes_only_the_corrected_object()
    {
        var module = Path.Combine(network.Home, "echo.wasm");
        await File.WriteAllTextAsync(_file, Echo);
        await Tool.RunAsync("clang", "--target=wasm32-wasi", "-x", "c", "-o", module, _file);
        await network.MustAsync("fs", "mb", "echo-in");
        await PutAsync("a", "good");
        await PutAsync("b", "bad");
        string[] run = ["app", "job", "run", module, "--over", "echo-in", "--out", "echo-out", "--with", "echo-in/a"];

        var (exit, output, error) = await network.RunAsync("", run);
        Assert.True(exit == ExitCode.Failed, error);
        Assert.Contains("b: ExitError: the program exited with status 1\n  bad", output, StringComparison.Ordinal);
        Assert.Contains("--- standard output ---\n  bad", output, StringComparison.Ordinal);
        Assert.Contains("echo-out/.quil-tasks/logs/", output, StringComparison.Ordinal);

        await PutAsync("b", "better");
        var id = $"{JsonNode.Parse(await network.MustAsync([.. run, "--detach", "-o", "json"]))!["id"]}";
        Assert.Contains("2 of 2 objects, 1 reused", await network.MustAsync("app", "job", "show", id, "--wait"));
        await network.MustAsync("fs", "cp", "fs://echo-out/a/stdout", _file);
        Assert.Equal("good", await File.ReadAllTextAsync(_file));
        var listed = await network.MustAsync("app", "job", "ls", "-o", "json");
        Assert.Contains(id, listed);
        Assert.DoesNotMatch("arguments|failures", listed);
    }

    async Task PutAsync(string key, string text)
    {
        await File.WriteAllTextAsync(_file, text);
        await network.MustAsync("fs", "cp", _file, $"fs://echo-in/{key}");
    }
}

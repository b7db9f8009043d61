using System.CommandLine.Invocation;
using System.Text.Json.Nodes;
using QuilActors.Cli.Shell;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Wallet;

/// <summary>Somebody who runs commands in a home of their own.</summary>
sealed class WalletUser(string home)
{
    public string Home => home;

    public Dictionary<string, string> Variables { get; } = [];

    /// <param name="typed">Standard input.</param>
    public async Task<(int Exit, string Output, string Error)> RunAsync(string command, string typed = "")
    {
        using StringWriter output = new(), error = new();
        using var input = new StringReader(typed);
        var context = new CliContext(output, error, Variables.GetValueOrDefault) { Input = input };
        string[] words = [.. command.Split(' '), "--home", home, "--timeout", $"{Hang.Limit.TotalSeconds}"];
        var exit = await CommandTree.RunAsync(context, words).WaitAsync(2 * Hang.Limit);
        return (exit, output.ToString(), error.ToString());
    }

    /// <summary>Runs a command that never ends by itself, and presses Ctrl-C when the script has ended.</summary>
    /// <param name="script">Gets a function that returns all that the command has printed so far.</param>
    public async Task InterruptAsync(string command, Func<Func<string>, Task> script)
    {
        using var text = new StringWriter();
        using var writer = TextWriter.Synchronized(text);
        using var interrupt = new CancellationTokenSource();
        var parsed = CommandTree.Build(new CliContext(writer, writer, Variables.GetValueOrDefault))
            .Parse([.. command.Split(' '), "--home", home, "--timeout", $"{Hang.Limit.TotalSeconds}"]);
        var running = ((AsynchronousCommandLineAction)parsed.Action!).InvokeAsync(parsed, interrupt.Token);
        try
        {
            await script(() =>
            {
                Assert.False(running.IsCompleted, $"quil {command} has ended: {running.Exception}");
                lock (writer)
                    return text.ToString();
            });
        }
        finally
        {
            await interrupt.CancelAsync();
        }
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
    }

    /// <summary>Repeats the command while a node is starting.</summary>
    public async Task<string> OkAsync(string command, string typed = "")
    {
        var (exit, output, error) = await Eventually.ReadAsync(
            () => RunAsync(command, typed), static result => result.Exit != ExitCode.Unavailable);
        Assert.True(exit == ExitCode.Ok, $"quil {command}: {error}");
        return output.Trim();
    }

    public async Task<JsonNode> JsonAsync(string command) => JsonNode.Parse(await OkAsync($"{command} -o json"))!;
}

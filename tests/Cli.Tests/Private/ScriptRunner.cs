using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Cli.Tests.Reference;
using QuilActors.Tests.Shared;

namespace QuilActors.Cli.Tests.Private;

/// <summary>Runs functions against the TypeScript package, in the process of one of this folder's scripts.</summary>
sealed class ScriptRunner : IDisposable
{
    readonly Process _node;
    readonly Task<string> _errors;

    public ScriptRunner(string script, params string[] arguments)
    {
        _node = Process.Start(
            new ProcessStartInfo("node", [Checkout.PathOf($"tests/Cli.Tests/Private/{script}"), .. arguments])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            })!;
        _errors = _node.StandardError.ReadToEndAsync();
    }

    public static string Json<T>(T value) => JsonSerializer.Serialize(value);

    /// <summary>Runs the body of a function, and returns its result as text.</summary>
    public async Task<string> RunAsync(string script)
    {
        await _node.StandardInput.WriteLineAsync(Json(script));
        return await _node.StandardOutput.ReadLineAsync().WaitAsync(2 * Hang.Limit) is { } line
            ? (string)JsonNode.Parse(line)!
            : throw new InvalidOperationException(await _errors.WaitAsync(Hang.Limit));
    }

    public void Dispose()
    {
        _node.StandardInput.Close();
        if (!_node.WaitForExit(Hang.Limit))
            _node.Kill(entireProcessTree: true);
        _node.Dispose();
    }
}

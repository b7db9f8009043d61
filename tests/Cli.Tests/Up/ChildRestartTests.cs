using QuilActors.Cli.Up;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Tests.Up;

public sealed class ChildRestartTests : IDisposable
{
    const int Starts = 20;

    readonly string _folder = Directory.CreateTempSubdirectory("quil-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_screen_may_look_at_a_node_while_it_is_started_again()
    {
        using var node = new ChildNode(new NodeLayout("n1", _folder, 1, 2, 3), allowWrite: false) { On = ["echo"] };
        var starting = Task.Run(async () =>
        {
            for (var i = 0; i < Starts; i++)
            {
                node.Start();
                await node.WhenEnded(CancellationToken.None);
            }
        });
        while (!starting.IsCompleted)
        {
            Assert.Contains(node.ExitCode, (int?[])[null, 0]);
            _ = (node.IsRunning, node.ProcessId, node.ProcessorTime);
        }
        await starting;
        Assert.Equal((Starts, Starts), (node.Starts, (await File.ReadAllLinesAsync(node.Layout.LogFile)).Length));
    }
}

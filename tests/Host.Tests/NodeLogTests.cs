using System.Runtime.ExceptionServices;
using System.Text.Json.Nodes;
using Akka.Event;

namespace QuilActors.Host.Tests;

public sealed class NodeLogTests
{
    [Fact]
    public void A_cause_keeps_its_messages_and_own_calls_but_not_all_calls_of_libraries()
    {
        var calls = Enumerable.Range(0, 300).Select(static number => $"   at Library.Call{number}()");
        var inner = ExceptionDispatchInfo.SetRemoteStackTrace(
            new IOException("broken pipe"), string.Join('\n', calls.Append("   at QuilActors.Storage.Load()")));
        using var output = new StringWriter();
        new NodeLog(output).Write(
            new Error(new InvalidOperationException("no snapshot", inner), "shard", typeof(NodeLogTests), "failed"));
        var cause = $"{JsonNode.Parse(output.ToString())!["cause"]}";
        Assert.All((string[])["no snapshot", "broken pipe", "Call0()", "Storage.Load()"],
            part => Assert.Contains(part, cause, StringComparison.Ordinal));
        Assert.InRange(cause.Length, 1, 1_000);
    }
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Tests.Services.Apps;

public sealed class FunctionEngineTests
{
    static readonly AppManifest Script
        = new() { Name = "f", Main = "a.js", Function = new("nodejs22.x", "a.run", "none", "", new("", "", 0)) };

    [Theory]
    [InlineData(null, true)]
    [InlineData(IGuestRunner.FaultOfNode, false)]
    public void A_fault_of_the_node_moves_no_function_to_node_js(string? reason, bool mayMove)
        => Assert.Equal(mayMove, FunctionEngines.MayFallBack(
            Script, new(IGuestRunner.InvalidCode, "TimedOut.js:1: Buffer is not defined") { Reason = reason }));

    [Theory]
    [InlineData("await import('node:fs')", true)]
    [InlineData("process.version", true)]
    [InlineData("require('./own')(process.env.A, ArrayBuffer.isView)", false)]
    public void Only_the_apis_of_node_js_keep_a_function_there(string code, bool stays)
        => Assert.Equal(stays, FunctionEngines.NodeApi.IsMatch(code));
}

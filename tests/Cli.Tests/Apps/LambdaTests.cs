using QuilActors.Cli.Tests.Os;
using QuilActors.Cli.Tests.Up;

namespace QuilActors.Cli.Tests.Apps;

/// <summary>The Lambda API, driven by AWS's own clients.</summary>
[Collection(nameof(RunningNetwork))]
[Trait("speed", "slow")]
public sealed class LambdaTests(RunningNetwork network)
{
    [ClientFact("type npm && python3 -c 'import boto3'")]
    public Task Boto3_manages_and_invokes_functions_through_three_nodes() => RunAsync("python3", "functions.py");

    [ProcessFact("npm", "curl", "python3 -c 'import boto3'")]
    public Task Boto3_runs_functions_on_python_node_and_a_custom_runtime() => RunAsync("python3", "runtimes.py");

    [SoakFact("type npm /usr/bin/aws")]
    public Task The_aws_cli_creates_invokes_and_updates_a_function() => RunAsync("bash", "functions.sh");

    Task RunAsync(string program, string script) => ExternalClient.RunAsync(network.Layout, program,
    [
        Path.GetFullPath($"../../../Apps/{script}", AppContext.BaseDirectory),
        .. network.Layout.Nodes.Select(node => node.GatewayUrl),
    ]);
}

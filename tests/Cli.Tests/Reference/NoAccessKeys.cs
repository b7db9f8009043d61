using QuilActors.Gateways.SigV4;

namespace QuilActors.Cli.Tests.Reference;

/// <summary>For gateways that are created only to list their routes and metrics.</summary>
sealed class NoAccessKeys : IAccessKeys
{
    public string? Secret(string accessKeyId) => null;
}

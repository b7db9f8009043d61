using QuilActors.Gateways.SigV4;
using QuilActors.Host.Setup;

namespace QuilActors.Host;

/// <summary>Looks up the secret of the node's root access key.</summary>
sealed class RootAccessKey(AccessKey key) : IAccessKeys
{
    public string? Secret(string accessKeyId)
        => string.Equals(accessKeyId, key.AccessKeyId, StringComparison.Ordinal) ? key.SecretAccessKey : null;
}

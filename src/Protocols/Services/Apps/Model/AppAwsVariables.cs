using System.Text.Json.Nodes;
using QuilActors.Protocols.Services.Access;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The environment variables with which an AWS SDK in a sandbox reaches the app's bindings.</summary>
static class AppAwsVariables
{
    /// <summary>Where the node serves the AWS APIs inside each sandbox.</summary>
    public const int Port = 4566;

    const string KeyId = "AWS_ACCESS_KEY_ID";

    static readonly string Endpoint = $"http://127.0.0.1:{Port}";

    /// <param name="host">Null for a key that members use.</param>
    public static Dictionary<string, string> Of(Account account, DeployedApp app, Bytes32? host = null)
    {
        var key = new AppKeyId(app.Serial, app.Version, account.Keys.Current.Epoch).For(host);
        var variables = new Dictionary<string, string>
        {
            [KeyId] = key.Encode(account),
            ["AWS_SECRET_ACCESS_KEY"] = key.SecretIn(account, host),
            ["AWS_REGION"] = Account.Region,
            ["AWS_DEFAULT_REGION"] = Account.Region,
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        if (!HasKeyOfAmazon(app))
            variables["AWS_ENDPOINT_URL"] = Endpoint;
        foreach (var binding in app.Manifest.Bindings)
        {
            variables[binding.Name] = binding.Kind switch
            {
                BindingKind.Queue => $"{Endpoint}/{account.Number}/{binding.Target}",
                BindingKind.Key => KeyArnOf(account, app, binding),
                _ => binding.Target,
            };
        }
        return variables;
    }

    /// <summary>Such an app means to use AWS itself.</summary>
    static bool HasKeyOfAmazon(DeployedApp app)
        => (app.Secrets.GetValueOrDefault(KeyId) ?? app.Manifest.Vars.GetValueOrDefault(KeyId)) is { Length: > 4 } id
            && id[..4] is "AKIA" or "ASIA";

    /// <summary>The deploy has resolved the aliases, and left a statement for each key in the app's policy, in order.
    /// If an execution role has removed some of them, KMS resolves the alias instead.</summary>
    static string KeyArnOf(Account account, DeployedApp app, AppBinding binding)
    {
        var keys = app.Manifest.Bindings.Where(one => one.Kind == BindingKind.Key).ToList();
        var arns = app.User.Principal.Held.SelectMany(held => JsonNode.Parse(held.Document)!["Statement"]!.AsArray())
            .Select(statement => (string)statement!["Resource"]!)
            .Where(arn => arn.StartsWith(account.Arn("kms", ""), StringComparison.Ordinal)).ToList();
        return arns.Count == keys.Count ? arns[keys.IndexOf(binding)] : BindingTargets.KeyId(binding.Target);
    }
}

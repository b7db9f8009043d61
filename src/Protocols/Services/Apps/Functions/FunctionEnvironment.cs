using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The environment variables of a function's process. Its host adds the paths and the Runtime API.</summary>
static class FunctionEnvironment
{
    /// <param name="session">The credentials of the execution role; empty to use the app's own key.</param>
    public static Dictionary<string, string> Of(Account account, FunctionCall call, JsonObject session)
    {
        var variables = AppAwsVariables.Of(account, call.App);
        var own = call.App.Program.Environment;
        // The session's token would invalidate a key that the function brings.
        if (session.Count > 0 && !own.ContainsKey("AWS_ACCESS_KEY_ID"))
        {
            variables["AWS_ACCESS_KEY_ID"] = (string)session["AccessKeyId"]!;
            variables["AWS_SECRET_ACCESS_KEY"] = (string)session["SecretAccessKey"]!;
            variables["AWS_SESSION_TOKEN"] = (string)session["SessionToken"]!;
        }
        return Complete(variables.Concat(own), call.App.Manifest, call.Version, call.Id);
    }

    public static Dictionary<string, string> WithoutCredentials(AppManifest manifest)
        => Complete(manifest.Vars, manifest, FunctionNames.Latest, "probe");

    static Dictionary<string, string> Complete(
        IEnumerable<KeyValuePair<string, string>> given, AppManifest manifest, string version, string instance)
    {
        var variables = new Dictionary<string, string>
        {
            ["TZ"] = "UTC",
            ["AWS_REGION"] = Account.Region,
            ["AWS_EC2_METADATA_DISABLED"] = "true",
        };
        foreach (var (name, value) in given)
            variables[name] = value;
        return new(variables)
        {
            ["_HANDLER"] = manifest.Function!.Handler,
            ["AWS_EXECUTION_ENV"] = $"AWS_Lambda_{manifest.Function.Runtime}",
            ["AWS_LAMBDA_FUNCTION_NAME"] = manifest.FunctionName,
            ["AWS_LAMBDA_FUNCTION_VERSION"] = version,
            ["AWS_LAMBDA_FUNCTION_MEMORY_SIZE"] = $"{manifest.Limits.MemoryBytes >> 20}",
            ["AWS_LAMBDA_INITIALIZATION_TYPE"] = "on-demand",
            ["AWS_LAMBDA_LOG_GROUP_NAME"] = $"/aws/lambda/{manifest.FunctionName}",
            ["AWS_LAMBDA_LOG_STREAM_NAME"] = $"[{version}]{instance}",
        };
    }
}

using System.Text.Json.Serialization;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Routes;

/// <summary>The routes for the list of an app's variables.</summary>
static class AppVariableRoutes
{
    public static readonly RouteParameter Variable = new("variable", "The variable's name.");

    public static readonly AdminRoute<VariablesView> List = new(
        "GET apps/{app}/variables", "List an app's variables, without secret values", VariableViewJson.Default)
    { Commands = "quil app variables", Parameters = [AppRoutes.App], Right = AdminRight.ReadOrDeploy };

    public static readonly AdminRoute<VariableChange, AppChangeView> Change = new(
        "POST apps/{app}/variables", "Set or remove variables, also before an app's first deploy",
        VariableViewJson.Default, AppViewJson.Default)
    {
        Commands = "quil app secret set",
        Parameters = [AppRoutes.App, AppRoutes.Detach, AppRoutes.DiscardFiles],
        Right = AdminRight.Manage,
        RequestBytesMax = 512 << 10,
        IsLongRunning = true,
    };

    public static readonly AdminRoute<RevealedValue> Reveal = new(
        "POST apps/{app}/variables/{variable}/reveal", "Show a plain or generated value", VariableViewJson.Default)
    { Commands = "quil app variables", Parameters = [AppRoutes.App, Variable], Right = AdminRight.Manage };

    /// <summary>Only a build's own sandbox has this route, and it answers once.</summary>
    public static AdminRoute<BuildVariables> OfBuild { get; } = new(
        "POST build/variables", "Take the variables of this build", VariableViewJson.Default);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, IgnoreReadOnlyProperties = true)]
[JsonSerializable(typeof(VariablesView))]
[JsonSerializable(typeof(VariableChange))]
[JsonSerializable(typeof(RevealedValue))]
[JsonSerializable(typeof(BuildVariables))]
sealed partial class VariableViewJson : JsonSerializerContext;

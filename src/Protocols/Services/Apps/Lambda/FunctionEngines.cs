using System.Text.RegularExpressions;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>Decides whether a function runs as a process. Code that loads as Wasm stays there unless it asks otherwise,
/// because a process gets all rights of its execution role.</summary>
static partial class FunctionEngines
{
    /// <summary>Finds uses of Node's modules and globals, which QuickJS misses only when they run.</summary>
    [GeneratedRegex("""\b(require|import)\(['"`][^.]|\bBuffer\.|\bprocess\.(?!env\b)\w""")]
    public static partial Regex NodeApi { get; }

    /// <summary>The engine that the settings and the code demand; null to try Wasm first.</summary>
    /// <param name="bootstrap">The first four bytes of that file, if the code has it.</param>
    /// <param name="exists">Whether the code has a file.</param>
    public static FunctionEngine? Demanded(
        AppManifest manifest, ReadOnlySpan<byte> bootstrap, Func<string, bool> exists)
    {
        var settings = FunctionManifests.SettingsOf(manifest);
        if (settings.IsPython)
            return FunctionEngine.Python;
        if (!settings.IsJavaScript)
            return bootstrap.StartsWith("\u007fELF"u8) || bootstrap.StartsWith("#!"u8) ? FunctionEngine.Native : null;
        return manifest.Vars.GetValueOrDefault(FunctionSettings.EngineVariable) switch
        {
            null when !FindsHandler(null) && FindsHandler(FunctionEngine.Node) => FunctionEngine.Node,
            null or "quickjs" => null,
            "node" => FunctionEngine.Node,
            _ => throw Input.Wrong($"the variable {FunctionSettings.EngineVariable}", "node or quickjs"),
        };

        bool FindsHandler(FunctionEngine? engine)
            => FunctionManifests.MainCandidates(settings with { Engine = engine }).Any(exists);
    }

    /// <summary>Whether code that QuickJS has refused is tried on Node.js. It is not if another node
    /// might have loaded it.</summary>
    public static bool MayFallBack(AppManifest manifest, Refusal refusal)
        => refusal.Code is IGuestRunner.InvalidCode or Refusal.OverLimit && refusal.Reason != IGuestRunner.FaultOfNode
            && manifest is { Function: { Engine: null, IsJavaScript: true } }
            && Path.GetExtension(manifest.Main) != ".ts" && !manifest.Vars.ContainsKey(FunctionSettings.EngineVariable);

    /// <summary>Whether QuickJS lacked a module, a global or room, as opposed to finding a fault in the code.</summary>
    public static bool PointsToNode(Refusal refusal)
        => refusal.Code == Refusal.OverLimit || CallRules.LacksNodeApi(refusal.Message);

    /// <summary>Whether a failed probe would also fail with credentials, secrets and a network.</summary>
    public static bool IsConclusive(GuestResult probe) => probe.Output.ParseHead().Object("error").Text("name")
        is "Runtime.ImportModuleError" or "Runtime.UserCodeSyntaxError" or "Runtime.HandlerNotFound";

    public static AppManifest With(AppManifest manifest, FunctionEngine? engine)
        => manifest with { Function = FunctionManifests.SettingsOf(manifest) with { Engine = engine } };
}

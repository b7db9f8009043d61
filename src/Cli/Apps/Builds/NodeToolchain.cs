using System.Text.Json;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a package.json.</summary>
sealed class NodeToolchain(SourceFolder source) : Toolchain
{
    public const string Manifest = "package.json", Modules = "node_modules";

    public override bool Matches => source.Has(Manifest);

    public override string Runtime => InstalledRuntime.Node;

    public override string[] Programs => ["node", "npm", "npx"];

    public override IEnumerable<string> Leftovers => BuildScript is null ? [Modules] : [Modules, "/.next/"];

    public override Dictionary<string, string> Defaults => new()
    {
        // The sandbox would refuse these calls home, and log each one.
        ["NPM_CONFIG_UPDATE_NOTIFIER"] = "false",
        ["NEXT_TELEMETRY_DISABLED"] = "1",
    };

    string? BuildScript => Array.Find(["heroku-postbuild", "build"], name => Script(name) is not null);

    // Without a start script, npm runs server.js.
    public override StartCommand? FindCommand()
        => (Script("start") ?? (source.Has("server.js") ? "node server.js" : null)) is { } script
            ? new("npm start", "npm start", "npm run start", script) : null;

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        var isLocked = source.Has("package-lock.json") || source.Has("npm-shrinkwrap.json");
        if (!isLocked && Array.Find(["pnpm-lock.yaml", "bun.lock", "bun.lockb"], source.Has) is { } foreign)
            shell.Say($"npm ignores {foreign}; to use another package manager, set `build` in app.conf");
        shell.Variables.TryAdd("NODE_ENV", "production");
        // As a variable, this also reaches the installs that a build script runs.
        shell.Variables.TryAdd("NPM_CONFIG_INCLUDE", "dev");
        if (Script("heroku-prebuild") is not null)
            await shell.RunAsync("npm run heroku-prebuild", cancel);
        var verb = isLocked && !Directory.Exists(source.PathOf(Modules)) ? "ci" : "install";
        await shell.RunAsync($"npm {verb} --no-audit --no-fund", cancel);
        if (BuildScript is { } script)
            await shell.RunAsync($"npm run {script}", cancel);
    }

    public override bool IsDependency(string name) => name == Modules;

    string? Script(string name)
    {
        try
        {
            using var package = JsonDocument.Parse(Matches ? source.Read(Manifest) : "{}");
            return package.RootElement.TryGetProperty("scripts", out var scripts)
                && scripts.TryGetProperty(name, out var script) ? script.GetString() : null;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new CliException(ExitCode.Usage, "Settings", e is JsonException syntax
                ? $"{source.PathOf(Manifest)}:{syntax.LineNumber + 1}: this is not valid JSON"
                : $"{source.PathOf(Manifest)} must have the form {{\"scripts\": {{\"{name}\": \"COMMAND\"}}}}",
                "correct the file; npm accepts neither comments nor trailing commas");
        }
    }
}

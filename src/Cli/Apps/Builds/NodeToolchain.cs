using System.Text.Json;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a package.json.</summary>
sealed class NodeToolchain(SourceFolder source) : Toolchain
{
    public const string Manifest = "package.json", Modules = "node_modules";

    public const int DefaultRelease = 26;

    static readonly string[] VersionFiles = [".nvmrc", ".node-version"];

    /// <summary>Replaces the standard steps; null for none.</summary>
    public NodeBuild? Build { get; init; }

    public override bool Matches => Build is not null || source.Has(Manifest);

    public override string Title => "Node.js";

    public override string Tool => "node";

    /// <summary>A package's own demand precedes that of its workspace.</summary>
    public override VersionDemand? Demand
        => (Build is null ? null : DemandIn(Build.Package.Folder)) ?? DemandIn(source);

    public override string Tag => VersionDemand.TagFor(Demand, $"{DefaultRelease}", "24", "22", "20", "18", "16");

    public override string Image => $"node:{Tag}";

    public override string Runtime => InstalledRuntime.Node;

    public override string[] Programs => ["node", "npm", "npx", "pnpm", "yarn"];

    public override IEnumerable<string> Leftovers => BuildScript is null ? [Modules] : [Modules, "/.next/"];

    public override Dictionary<string, string> Defaults => new()
    {
        // The sandbox would refuse these calls home, and log each one.
        ["NPM_CONFIG_UPDATE_NOTIFIER"] = "false",
        ["NEXT_TELEMETRY_DISABLED"] = "1",
    };

    string? BuildScript => Array.Find(["heroku-postbuild", "build"], name => Script(name) is not null);

    bool HasNpmLock => source.Has("package-lock.json") || source.Has("npm-shrinkwrap.json");

    /// <summary>Such as <c>pnpm@9.1.0</c>.</summary>
    string DeclaredManager => Read(static root => root.TryGetProperty("packageManager", out var one) ? $"{one}" : "")!;

    public override string? Manager => Build is not null ? null : DeclaredManager.Split('@')[0] switch
    {
        var declared and ("pnpm" or "yarn") => declared,
        var other when other == "npm" || HasNpmLock => null,
        _ when source.Has("pnpm-lock.yaml") || source.Has("pnpm-workspace.yaml") => "pnpm",
        _ => source.Has("yarn.lock") ? "yarn" : null,
    };

    public bool IsModernYarn => DeclaredManager.Split('@', '.') is ["yarn", not "1", ..]
        || source.Read("yarn.lock").Contains("__metadata:", StringComparison.Ordinal);

    // Without a start script, npm runs server.js.
    public override StartCommand? FindCommand()
        => (Script("start") ?? (source.Has("server.js") ? "node server.js" : null)) is { } script
            ? new("npm start", "npm start", "npm run start", script) : null;

    public override bool IsInstalled(LocalTools tools, bool builds)
        => tools.Has(Tool) && (!builds || !Matches || tools.Has(Manager ?? "npm")
            || (tools.Has("npm") && !(Manager is not null && NodeFrameworks.StartsThroughManager(new(source)))));

    public override ImageSteps StepsInImage()
    {
        var build = Build ?? new(new(source));
        var fetch = build.ManagerPackage is null ? [] : new[] { build.FetchCommand(OfficialImage.Tools) };
        return new([.. fetch, .. build.Commands()])
        {
            Variables = build.Variables(),
            Lasting = build.Manager == "yarn" ? new() { ["YARN_NODE_LINKER"] = "node-modules" } : [],
            KeepsTools = fetch is [_],
        };
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        UseInstalledHeaders(shell);
        if (Build is not null)
        {
            await RunAsync(Build, shell, cancel);
            return;
        }
        var own = new NodeBuild(new(source));
        var manager = own.Manager;
        await ProvideManagerAsync(own, shell, cancel);
        shell.Variables.TryAdd("NODE_ENV", "production");
        // As a variable, this also reaches the installs that a build script runs.
        shell.Variables.TryAdd("NPM_CONFIG_INCLUDE", "dev");
        if (Script("heroku-prebuild") is not null)
            await shell.RunAsync("npm run heroku-prebuild", cancel);
        await shell.RunAsync(PrepareInstall(manager, shell), cancel);
        if (BuildScript is { } script)
            await shell.RunAsync($"{manager} run {script}", cancel);
    }

    public override bool IsDependency(string name) => name == Modules;

    static VersionDemand? DemandIn(SourceFolder folder)
        => VersionFiles.Select(file => VersionDemand.Pinned(file, NumberOf(folder.Read(file)), parts: 1))
            .FirstOrDefault(static one => one is not null) ?? PinnedByTools(folder, "node", parts: 1)
            ?? VersionDemand.Of($"engines in {Manifest}", new PackageJson(folder).Text("engines", "node"));

    static string NumberOf(string release) => VersionDemand.WithoutComments(release).ToLowerInvariant() switch
    {
        "lts/hydrogen" => "18",
        "lts/iron" => "20",
        "lts/jod" => "22",
        "lts/krypton" => "24",
        var other => other,
    };

    /// <summary>To compile a native module, node-gyp would otherwise download the headers.</summary>
    static void UseInstalledHeaders(BuildShell shell)
    {
        var prefix = Path.GetDirectoryName(Path.GetDirectoryName(new LocalTools(shell.SearchPath).PathOf("node")));
        if (prefix is not null && File.Exists(Path.Join(prefix, "include/node/node.h")))
            shell.Variables.TryAdd("npm_package_config_node_gyp_nodedir", prefix);
    }

    async Task RunAsync(NodeBuild build, BuildShell shell, CancellationToken cancel)
    {
        foreach (var (name, value) in build.Variables())
            shell.Variables.TryAdd(name, value);
        await ProvideManagerAsync(build, shell, cancel);
        foreach (var command in build.Installation())
            await shell.RunAsync(command, cancel);
        shell.OnInstalled?.Invoke();
        foreach (var command in build.Compilation())
            await shell.RunAsync(command, cancel);
    }

    /// <summary>No other manager would read the project's lock file.</summary>
    async Task ProvideManagerAsync(NodeBuild build, BuildShell shell, CancellationToken cancel)
    {
        if (build.ManagerPackage is not { } package)
            return;
        // An installed Yarn is usually the first one, which cannot stand in for its successors.
        var isThere = shell.Has(build.Manager) && (package[0] != '@' || await shell.AskAsync("yarn --version", cancel)
            is { } version && VersionDemand.NumberIn(version) is [> 1, ..]);
        if (isThere)
            return;
        // Another prefix would also move the machine's settings, such as its registry and its CA.
        var settings = OperatingSystem.IsWindows() ? "" : " --globalconfig \"$(npm config get globalconfig)\"";
        await shell.RunAsync(build.FetchCommand("../tools") + settings, cancel);
        var folder = source.Folder(OperatingSystem.IsWindows() ? "../tools" : "../tools/bin");
        shell.Variables["PATH"] = $"{folder.Root}{Path.PathSeparator}{shell.SearchPath}";
    }

    /// <returns>The command that fills node_modules, with the development dependencies.</returns>
    string PrepareInstall(string manager, BuildShell shell)
    {
        switch (manager)
        {
            case "pnpm":
                return "pnpm install --prod=false";
            case "bun":
                return "bun install";
            case "yarn" when IsModernYarn:
                // Plug'n'Play needs Yarn and its cache at run time.
                shell.Variables["YARN_NODE_LINKER"] = "node-modules";
                return "yarn install";
            case "yarn":
                return "yarn install --production=false --non-interactive --ignore-engines";
            default:
                var verb = HasNpmLock && !Directory.Exists(source.PathOf(Modules)) ? "ci" : "install";
                return $"npm {verb} --no-audit --no-fund";
        }
    }

    string? Script(string name) => Read(root => root.TryGetProperty("scripts", out var scripts)
        && scripts.TryGetProperty(name, out var script) ? script.GetString() : null);

    string? Read(Func<JsonElement, string?> find)
    {
        try
        {
            using var package = JsonDocument.Parse(source.Has(Manifest) ? source.Read(Manifest) : "{}");
            return find(package.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new CliException(ExitCode.Usage, "Settings", e is JsonException syntax
                ? $"{source.PathOf(Manifest)}:{syntax.LineNumber + 1}: this is not valid JSON"
                : $"{source.PathOf(Manifest)} must have the form {{\"scripts\": {{\"start\": \"COMMAND\"}}}}",
                "correct the file; npm accepts neither comments nor trailing commas");
        }
    }
}

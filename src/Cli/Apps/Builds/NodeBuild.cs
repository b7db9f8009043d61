using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>The steps that build a package with the project's own package manager, which npm fetches if necessary.
/// They run at the root of its workspace, if it has one.</summary>
sealed class NodeBuild(PackageJson package, NodeWorkspace? workspace = null)
{
    static readonly string[] Scripts = ["heroku-postbuild", "build", "generate", "docs:build"];

    public ProjectKind? Kind { get; init; }

    public SourceFolder Root => workspace?.Root ?? package.Folder;

    public PackageJson Package => package;

    public bool IsInWorkspace => workspace is not null;

    public string Manager => Standard.Manager
        ?? ((Root.Has("bun.lock") || Root.Has("bun.lockb")) && !Root.Has("package-lock.json") ? "bun" : "npm");

    /// <summary>The package that has the manager in the project's version; null for npm.</summary>
    public string? ManagerPackage => Manager switch
    {
        "pnpm" => "pnpm@" + (DeclaredVersion ?? VersionDemand.NumberIn(Root.Read("pnpm-lock.yaml")) switch
        {
            [5, ..] => "7",
            [6, ..] => "8",
            _ => "10",
        }),
        "yarn" when Standard.IsModernYarn => $"@yarnpkg/cli-dist@{DeclaredVersion?.Split('.')[0] ?? "4"}",
        "yarn" => "yarn@1",
        "bun" => $"bun@{DeclaredVersion ?? "1"}",
        _ => null,
    };

    NodeToolchain Standard => new(Root);

    string? DeclaredVersion => new PackageJson(Root).Text("packageManager")?.Split('@') is [var name, var version]
        && name == Manager && VersionDemand.NumberIn(version) is { } number ? string.Join('.', number) : null;

    /// <summary>The name of the script that builds a package; null for none.</summary>
    public static string? ScriptOf(PackageJson package) => Array.Find(Scripts, one => package.Script(one) is not null);

    public Dictionary<string, string> Variables()
    {
        var variables = new Dictionary<string, string>(Kind?.Variables ?? new Dictionary<string, string>())
        {
            ["NODE_ENV"] = "production",
            ["NPM_CONFIG_INCLUDE"] = "dev",
        };
        foreach (var tool in (string[])["ASTRO", "NEXT", "NUXT", "TURBO"])
            variables[$"{tool}_TELEMETRY_DISABLED"] = "1";
        // Plug'n'Play needs Yarn and its cache at run time.
        if (Manager == "yarn")
            variables["YARN_NODE_LINKER"] = "node-modules";
        return variables;
    }

    /// <param name="folder">Gets the manager, in its subfolder <c>bin</c>.</param>
    public string FetchCommand(string folder)
        => $"npm install --global --no-audit --no-fund --prefix {ShellWord.Quote(folder)} {ManagerPackage}";

    public IEnumerable<string> Commands() => Installation().Concat(Compilation());

    public IEnumerable<string> Installation()
    {
        if (package.Script("heroku-prebuild") is not null)
            yield return Within(package, "npm run heroku-prebuild");
        yield return Manager switch
        {
            // Unlike `npm ci`, this accepts a lock file that another version of npm has written.
            "npm" => "npm install --no-audit --no-fund",
            "pnpm" => "pnpm install --prod=false",
            "yarn" when !Standard.IsModernYarn => "yarn install --production=false --non-interactive --ignore-engines",
            _ => $"{Manager} install",
        };
    }

    public IEnumerable<string> Compilation()
    {
        var siblings = workspace?.BuildOrder(package) ?? [];
        foreach (var sibling in siblings.Where(static one => one.Script("build") is not null))
            yield return Within(sibling, $"{Manager} run build");
        // A server's other scripts with those names generate code or documentation.
        if (ScriptOf(package) is { } script && (Kind is { Web: null } || Scripts.Take(2).Contains(script)))
            yield return Within(package, $"{Manager} run {script}");
    }

    string Within(PackageJson member, string command) => Root.Relative(member.Folder.Root) is not "." and var path
        ? $"cd {ShellWord.Quote(path)} && {command}" : command;
}

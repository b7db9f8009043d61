using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a composer.json or an index.php. They run on the nodes' PHP and Apache in /usr.</summary>
sealed class PhpToolchain(SourceFolder source) : Toolchain
{
    const string Manifest = ComposerProject.Manifest, Credentials = "auth.json";
    const string Install = "composer install --no-dev --no-interaction --no-progress --optimize-autoloader";

    readonly ComposerProject _composer = new(source);

    public override bool Matches => source.Has(Manifest) || DocumentRoot is not null || PhpServer.IsUsedBy(Web);

    public override bool MayBeTooling => true;

    public override string[] Programs => ["php"];

    public override string Title => "PHP";

    public override string Tool => "php";

    public override string? Manager => _composer.NeedsComposer ? "composer" : null;

    public override VersionDemand? Demand
        => VersionDemand.Of(Manifest, new PackageJson(source, Manifest).Text("require", "php"));

    public override string Tag => VersionDemand.TagFor(Demand, "8.4", "8.3", "8.2", "8.1", "8.5", "8.0", "7.4");

    public override string Image => $"php:{Tag}-apache";

    string? DocumentRoot => Array.Find(["public", "web", "."], folder => source.Has($"{folder}/index.php"))
        ?? (HasOtherFrontScript ? "." : null);

    bool HasOtherFrontScript => source.Has(ApacheFiles.Rules) && source.Find("*.php") is [_, ..]
        && !source.Has(SiteOutput.Index) && !source.Has("package.json");

    public override StartCommand? FindCommand()
        => DocumentRoot is { } root ? new($"{ApacheFiles.Command} {root}") : null;

    public override bool IsInstalled(LocalTools tools, bool builds) => tools.Has(Tool) && Lack(tools) is null;

    public override string? MissingIn(LocalTools tools)
        => Lack(tools) is var (_, remedy) ? remedy : _composer.NeedsComposer ? "Composer" : null;

    public override void Require(LocalTools tools, FlagAdvice advice)
    {
        if (Lack(tools) is var (problem, remedy))
        {
            throw new CliException(ExitCode.Failed, BuildShell.NoTool, $"{problem}; nothing was deployed",
                $"install {remedy} here and on each node, or deploy with {advice.Flag(BuildFlags.Build, "official")}");
        }
    }

    public override void AddServer(Action<string> say)
    {
        PhpServer.RefuseDevelopmentServer(source, Web);
        if (PhpServer.IsUsedBy(Web))
            ApacheFiles.Add(source, _composer.Extensions);
    }

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        if (_composer.NeedsComposer)
            shell.Require("composer", Manifest);
        if (source.Has(Manifest) && shell.Has("composer"))
            await shell.RunAsync(Install, cancel);
    }

    public override ImageSteps StepsInImage()
    {
        var steps = !source.Has(Manifest) ? new ImageSteps() : new(Install, $"rm -f {Credentials}")
        {
            Preparation = $"COPY --from={OfficialImage.FullName("composer:2")} /usr/bin/composer /usr/bin/composer",
            Variables = { ["COMPOSER_ALLOW_SUPERUSER"] = "1" },
        };
        return steps with { Setup = PhpExtensions.SetupOfImage(_composer.Extensions) };
    }

    public override void Relocate(string builtAt, bool hasDatabase, Action<string> say, FlagAdvice advice)
    {
        if (!source.Has(Manifest) || !source.Has(Credentials))
            return;
        say($"{Credentials} is not deployed, because Composer keeps its passwords there");
        File.Delete(source.PathOf(Credentials));
    }

    public override bool IsDependency(string name) => name == ComposerProject.Packages && source.Has(Manifest);

    (string Problem, string Remedy)? Lack(LocalTools tools)
    {
        if (PhpServer.IsUsedBy(Web) && PhpServer.MissingPackages(tools) is [_, ..] packages)
        {
            return ("a PHP app needs Apache with mod_php to apply its .htaccess files, and this machine lacks that",
                $"Debian's {string.Join(" and ", packages)}");
        }
        return tools.Has(Tool) && PhpExtensions.Missing(tools, _composer.Extensions) is [_, ..] missing
            ? ($"the project requires {string.Join(", ", missing.Select(static name => $"ext-{name}"))}, "
                + "which this machine's PHP lacks", PhpExtensions.DebianPackages(missing)) : null;
    }
}

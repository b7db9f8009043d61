using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a composer.json or an index.php. They run on the nodes' PHP in /usr.</summary>
sealed class PhpToolchain(SourceFolder source) : Toolchain
{
    const string Manifest = "composer.json", Packages = "vendor", Credentials = "auth.json";
    const string Install = "composer install --no-dev --no-interaction --no-progress --optimize-autoloader";

    public override bool Matches => source.Has(Manifest) || DocumentRoot is not null;

    public override bool MayBeTooling => true;

    public override string[] Programs => ["php"];

    public override string Title => "PHP";

    public override string Tool => "php";

    public override VersionDemand? Demand
        => VersionDemand.Of(Manifest, new PackageJson(source, Manifest).Text("require", "php"));

    public override string Tag => VersionDemand.TagFor(Demand, "8.4", "8.3", "8.2", "8.1", "8.5", "8.0", "7.4");

    public override string Image => $"php:{Tag}-cli";

    string? DocumentRoot => Array.Find(["public", "web", "."], folder => source.Has($"{folder}/index.php"));

    public override StartCommand? FindCommand() => DocumentRoot is not { } root ? null
        : new($"php -S 127.0.0.1:$PORT -t {root}")
        {
            Note = $"this is PHP's development server, which serves every file in {root}/ and ignores .htaccess",
        };

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        const string Otherwise = $"{Packages} is deployed as it is";
        if (!source.Has(Manifest) || !shell.Has("composer", Otherwise))
            return;
        // PHP starts without its packages, and then fails each request.
        if (source.Has($"{Packages}/autoload.php"))
            await shell.TryRunAsync(Install, Otherwise, cancel);
        else if (shell.MayUseNodesPackages)
            await shell.TryRunAsync(Install, $"requests fail unless the nodes have the packages of {Manifest}", cancel);
        else
            await shell.RunAsync(Install, cancel);
    }

    /// <summary>The image has no program that unpacks Composer's downloads.</summary>
    public override ImageSteps StepsInImage() => !source.Has(Manifest) ? new()
        : new("command -v unzip || (apt-get update && apt-get install -y unzip)", Install, $"rm -f {Credentials}")
        {
            Preparation = $"COPY --from={OfficialImage.FullName("composer:2")} /usr/bin/composer /usr/bin/composer",
            Variables = { ["COMPOSER_ALLOW_SUPERUSER"] = "1" },
        };

    public override void Relocate(string builtAt, bool hasDatabase, Action<string> say, FlagAdvice advice)
    {
        if (!source.Has(Manifest) || !source.Has(Credentials))
            return;
        say($"{Credentials} is not deployed, because Composer keeps its passwords there");
        File.Delete(source.PathOf(Credentials));
    }

    public override bool IsDependency(string name) => name == Packages && source.Has(Manifest);
}

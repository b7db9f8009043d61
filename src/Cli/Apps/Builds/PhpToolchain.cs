namespace QuilActors.Cli.Apps;

/// <summary>Projects with a composer.json or an index.php. They run on the nodes' PHP in /usr.</summary>
sealed class PhpToolchain(SourceFolder source) : Toolchain
{
    const string Manifest = "composer.json", Packages = "vendor", Credentials = "auth.json";

    public override bool Matches => source.Has(Manifest) || DocumentRoot is not null;

    public override bool MayBeTooling => true;

    public override string[] Programs => ["php"];

    string? DocumentRoot => Array.Find(["public", "web", "."], folder => source.Has($"{folder}/index.php"));

    public override StartCommand? FindCommand() => DocumentRoot is not { } root ? null
        : new($"php -S 127.0.0.1:$PORT -t {root}")
        {
            Note = $"this is PHP's development server, which serves every file in {root}/ and ignores .htaccess",
        };

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        const string Install = "composer install --no-dev --no-interaction --no-progress --optimize-autoloader";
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

    public override void Relocate(string builtAt, bool hasDatabase, Action<string> say)
    {
        if (!source.Has(Manifest) || !source.Has(Credentials))
            return;
        say($"{Credentials} is not deployed, because Composer keeps its passwords there");
        File.Delete(source.PathOf(Credentials));
    }

    public override bool IsDependency(string name) => name == Packages && source.Has(Manifest);
}

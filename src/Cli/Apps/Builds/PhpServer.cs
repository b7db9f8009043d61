using System.Text.RegularExpressions;
using QuilActors.Host.Setup;

namespace QuilActors.Cli.Apps;

/// <summary>Chooses the server of a PHP app. Only Apache applies the .htaccess files with which such apps protect
/// their data.</summary>
static partial class PhpServer
{
    const string Rules = ApacheFiles.Rules;

    [GeneratedRegex(@"(\$\(composer config bin-dir\)/|[\w./]*/)?heroku-php-(?<server>apache2|nginx)\b(?<options> +-)?")]
    private static partial Regex HerokuScript();

    [GeneratedRegex(@"\bphp\b[^;&|]*\s-S\s")]
    private static partial Regex DevelopmentServer();

    [GeneratedRegex(@"\s-t\s+[""']?(?<root>[\w./-]+)")]
    private static partial Regex RootOption();

    [GeneratedRegex(@"^\s*(Deny\s|Require\s+(?!all\s+granted)|Redirect(Match)?\s+40\d|RewriteRule\s.*[\[,]F[,\]])",
        RegexOptions.Multiline | RegexOptions.IgnoreCase)]
    private static partial Regex Denial();

    /// <summary>Whether a web command needs <see cref="ApacheFiles"/>.</summary>
    public static bool IsUsedBy(string? web) => web?.Contains(ApacheFiles.Command, StringComparison.Ordinal) == true;

    /// <summary>Puts Apache in the place of the script that only Heroku has.</summary>
    /// <exception cref="CliException">The command depends on more of Heroku's server.</exception>
    public static string? InPlaceOfHeroku(string? web) => web is null ? null : HerokuScript().Replace(web,
        static script => script.Groups["server"].Value == "apache2" && !script.Groups["options"].Success
            ? ApacheFiles.Command
            : throw new CliException(ExitCode.Usage, "Settings",
                $"the web command needs heroku-php-{script.Groups["server"]} with settings that only Heroku reads",
                $"move its rules to {Rules}, and write `web: heroku-php-apache2 FOLDER` in the {Procfile.FileName}"));

    /// <summary>The Debian packages that a machine lacks for the server.</summary>
    public static List<string> MissingPackages(LocalTools tools)
    {
        var prefix = Path.GetDirectoryName(Path.GetDirectoryName(tools.PathOf("php")));
        var version = string.Join('.', tools.VersionOf("php")?.Take(2) ?? []);
        string[] modules = [$"libphp{version}.so", "libphp.so"];
        (string Package, bool IsThere)[] parts =
        [
            ("php-cli", prefix is not null),
            ("apache2-bin", Has("sbin/apache2")),
            ($"libapache2-mod-php{version}", Array.Exists(modules, name => Has($"lib/apache2/modules/{name}"))),
        ];
        return [.. parts.Where(static one => !one.IsThere).Select(static one => one.Package)];

        bool Has(string path) => prefix is not null && File.Exists(Path.Join(prefix, path));
    }

    /// <exception cref="CliException">The command would publish what the project denies.</exception>
    public static void RefuseDevelopmentServer(SourceFolder source, string? web)
    {
        if (web is null || !DevelopmentServer().IsMatch(web))
            return;
        var root = RootOption().Match(web).Groups["root"].Value is [not '/', ..] named ? named : ".";
        var served = source.Folder(root);
        var rules = (Directory.Exists(served.Root) ? served.Walk(static _ => false) : [])
            .FirstOrDefault(one => one is { Info.Name: Rules, Length: > 0 } && Denial().IsMatch(served.Read(one.Path)));
        if (rules is null)
            return;
        throw new CliException(ExitCode.Usage, "Settings",
            $"`php -S` ignores {source.Relative(rules.Info.FullName)}, and would publish the files that it denies",
            $"write `web: heroku-php-apache2 {ShellWord.Quote(root)}` in the {Procfile.FileName} to get Apache; "
                + $"to do without the rules, list {Rules} in {IgnoreRules.FileName}");
    }
}

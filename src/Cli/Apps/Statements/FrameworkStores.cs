using System.Text.RegularExpressions;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Finds the databases and the folders of uploads that Django, Rails and Laravel keep on the disk.</summary>
sealed partial class FrameworkStores(ProjectLayout layout, AppFacts facts)
{
    public const string DatabasePath = $"{ProcessSpec.DataPath}/app.db";

    const string DjangoFile = "db.sqlite3", RailsSettings = "config/database.yml";
    const string LaravelSettings = "config/database.php";

    SourceFolder Source => layout.Source;

    [GeneratedRegex(@"^\s*#.*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@"DATABASE_URL|dj_database_url|\benv\.db(_url)?\(")]
    private static partial Regex UrlSetting();

    [GeneratedRegex("""^\s*MEDIA_ROOT\s*=\s*(str\()?(BASE_DIR\s*/|os\.path\.join\(\s*BASE_DIR\s*,)?"""
        + """\s*["'](?<path>[\w/-]*\w)/?["']\)*\s*$""", RegexOptions.Multiline)]
    private static partial Regex MediaRoot();

    [GeneratedRegex("""BASE_DIR(\s*[/,]\s*["'](?<part>[\w/.-]+)["'])+|["'](?<part>/[\w/.-]+)["']""")]
    private static partial Regex DjangoPath();

    [GeneratedRegex(@"^production:.*\n(([ \t].*)?\n)*", RegexOptions.Multiline)]
    private static partial Regex Production();

    [GeneratedRegex(@"^\s+(adapter|database|url):\s*(?<value>.*\S)", RegexOptions.Multiline)]
    private static partial Regex RailsSetting();

    [GeneratedRegex(@"\b(has_(one|many)_attached|has_rich_text)\b")]
    private static partial Regex Attachment();

    [GeneratedRegex("""["']default["']\s*=>\s*(env\(\s*["']DB_CONNECTION["']\s*,\s*)?["']sqlite["']""")]
    private static partial Regex LaravelSqlite();

    [GeneratedRegex(@"^DB_(HOST|URL|DATABASE)\b", RegexOptions.Multiline)]
    private static partial Regex LaravelServer();

    public bool Applies => Source.Has("manage.py") || Source.Has("bin/rails") || Source.Has("artisan");

    public IEnumerable<Statement> Read() => Source.Has("manage.py") ? OfDjango()
        : Source.Has("bin/rails") ? OfRails() : Source.Has("artisan") ? OfLaravel() : [];

    /// <summary>A new database has no tables. An image migrates by itself.</summary>
    Statement[] Migration(string origin, string command)
        => layout.IsImage || new StartScripts(Source).Migrates(layout.Project.Manifest.Process!.Web ?? "") ? []
            : [new Statement.Release(origin, command)];

    Statement[] UrlOfImage(string origin, string scheme)
        => layout.IsImage ? [new Statement.Variable(origin, AddOns.DatabaseVariable, scheme + DatabasePath)] : [];

    IEnumerable<Statement> OfDjango()
    {
        const string Origin = "Django's settings";
        var settings = Comment().Replace(string.Join('\n', Source.Find("*.py", depth: 2)
            .Where(static file => file.Contains("settings", StringComparison.Ordinal)
                && !file.Contains("test", StringComparison.Ordinal)).Select(Source.Read)), "");
        var (migration, readsUrl) = (Migration(Origin, "python3 manage.py migrate --noinput"),
            UrlSetting().IsMatch(settings));
        var file = DjangoPath().Matches(settings).Select(static one => string.Join('/', one.Groups["part"].Captures))
            .FirstOrDefault(static path => DatabaseFiles.HasName(path) && path != DatabasePath)
            ?? (settings.Contains(DjangoFile, StringComparison.Ordinal) ? DjangoFile : null);
        if (file is not null && !(readsUrl && facts.HasSqlServer))
        {
            // The build links the usual file to the database.
            var store = (file == DjangoFile && !layout.IsImage) || readsUrl ? new Statement.Database(Origin)
                : layout.KeepFile(Origin, file);
            yield return store with { Dependents = migration };
        }
        if (MediaRoot().Match(settings).Groups["path"].Value is [_, ..] media)
            yield return layout.KeepOwn(Origin, media);
    }

    IEnumerable<Statement> OfRails()
    {
        var settings = Comment().Replace(Source.Read(RailsSettings).ReplaceLineEndings("\n") + '\n', "");
        var values = RailsSetting().Matches(Production().Match(settings).Value).ToLookup(
            static one => one.Groups[1].Value, static one => one.Groups["value"].Value.Trim('"', '\''));
        var isSqlite = values["adapter"].FirstOrDefault() is { } adapter ? adapter == "sqlite3"
            : RailsSetting().Matches(settings).FirstOrDefault(static one => one.Groups[1].Value == "adapter")
                ?.Groups["value"].Value == "sqlite3";
        if (isSqlite && !facts.HasSqlServer)
        {
            var migration = Migration(RailsSettings, "bundle exec ruby bin/rails db:prepare");
            // The folder db also has the migrations, so DATABASE_URL replaces a file there.
            yield return values["database"].Any(static one => one.StartsWith("storage/", StringComparison.Ordinal))
                ? layout.KeepOwn(RailsSettings, "storage") with { Dependents = migration }
                : new Statement.Database(RailsSettings)
                { Dependents = [.. migration, .. UrlOfImage(RailsSettings, "sqlite3:")] };
        }
        const string Environment = "config/environments/production.rb";
        var models = Source.Folder("app/models");
        if (Comment().Replace(Source.Read(Environment), "").Contains("service = :local", StringComparison.Ordinal)
            && Directory.Exists(models.Root)
            && models.Find("*.rb", depth: 2).Select(models.Read).Any(Attachment().IsMatch))
            yield return layout.KeepOwn(Environment, "storage");
    }

    IEnumerable<Statement> OfLaravel()
    {
        const string Origin = "Laravel's settings";
        // Without that file, the framework's own default applies.
        var isSqlite = !Source.Has(LaravelSettings) || LaravelSqlite().IsMatch(Source.Read(LaravelSettings));
        if (isSqlite && !facts.HasSqlServer
            && !LaravelServer().IsMatch(string.Join('\n', [.. facts.Variables, Source.Read(".env.production")])))
        {
            yield return new Statement.Database(Origin)
            {
                Dependents = [new Statement.Variable(Origin, "DB_DATABASE", DatabasePath),
                    .. Migration(Origin, "php artisan migrate --force")],
            };
        }
        // The rest of storage has compiled views, which must not outlast their version.
        yield return layout.KeepOwn(Origin, "storage/app") with
        { Dependents = [new Statement.Variable(Origin, "VIEW_COMPILED_PATH", "/tmp")] };
        if (Directory.Exists(Source.PathOf("storage/framework/sessions")))
            yield return layout.KeepOwn(Origin, "storage/framework/sessions");
    }
}

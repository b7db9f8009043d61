using System.Text.RegularExpressions;

namespace QuilActors.Cli.Apps;

/// <summary>Projects with a Gemfile. They run on the nodes' Ruby in /usr.</summary>
sealed partial class RubyToolchain(SourceFolder source) : Toolchain
{
    const string Gemfile = "Gemfile", Settings = ".bundle/config", Rails = "bin/rails";
    const string Precompile = $"bundle exec ruby {Rails} assets:precompile";

    static readonly string[] OwnSettings = ["BUNDLE_PATH: \"vendor/bundle\"", "BUNDLE_WITHOUT: \"development:test\""];

    bool _isInstalled;

    public override bool Matches => source.Has(Gemfile);

    public override bool MayBeTooling => true;

    public override string[] Programs => ["ruby", "bundle", "rails", "rake", "rackup", "puma"];

    public override Dictionary<string, string> Defaults => _isInstalled ? Production : [];

    public override string Title => "Ruby";

    public override string Tool => "ruby";

    public override string Manager => "bundle";

    /// <summary>Bundler refuses any other version than the Gemfile's, down to the last digit.</summary>
    public override VersionDemand? Demand
        => VersionDemand.Of(Gemfile, $"{Release().Match(source.Read(Gemfile)).Groups[1]}")
            ?? VersionDemand.Pinned(".ruby-version", source.Read(".ruby-version"), parts: 3)
            ?? PinnedByTools(source, "ruby", parts: 3);

    public override string Tag => Demand?.Range is [>= '0' and <= '9', ..] exact
        ? string.Join('.', VersionDemand.NumberIn(exact)!) : VersionDemand.TagFor(Demand, "3.4", "3.3", "3.2", "3.1");

    public override string Image => $"ruby:{Tag}";

    static Dictionary<string, string> Production => new()
    {
        ["RACK_ENV"] = "production",
        ["RAILS_ENV"] = "production",
        ["RAILS_LOG_TO_STDOUT"] = "1",
        ["RAILS_SERVE_STATIC_FILES"] = "1",
    };

    /// <summary>Without one of these gems, Rails has no task that compiles them.</summary>
    bool HasAssets => source.Has(Rails) && Directory.Exists(source.PathOf("app/assets"))
        && !source.Read("config/application.rb").Contains("api_only = true", StringComparison.Ordinal)
        && AssetGem().IsMatch(source.Read(Gemfile) + source.Read($"{Gemfile}.lock"));

    /// <summary>It names SQLite's adapter differently from other libraries.</summary>
    public bool UsesActiveRecord => ActiveRecordGem().IsMatch(source.Read(Gemfile));

    [GeneratedRegex("""^\s*gem\W+(rails|[\w-]*activerecord)["']""", RegexOptions.Multiline)]
    private static partial Regex ActiveRecordGem();

    [GeneratedRegex("""^\s*ruby\s+["']([^#\n]+)["']""", RegexOptions.Multiline)]
    private static partial Regex Release();

    [GeneratedRegex(@"^[^#\n]*\b(sprockets|propshaft|webpacker|shakapacker|vite_ruby)", RegexOptions.Multiline)]
    private static partial Regex AssetGem();

    [GeneratedRegex("^(---|BUNDLE_(PATH|WITHOUT):)")]
    private static partial Regex ReplacedSetting();

    /// <summary>Bundler writes the dots of a host name as two underscores. The value is that host's password.</summary>
    [GeneratedRegex(@"^BUNDLE_\S*__")]
    private static partial Regex HostSetting();

    public override StartCommand? FindCommand() => source.Has(Rails)
        ? new($"bundle exec ruby {Rails} server -p $PORT") { Migration = $"bundle exec ruby {Rails} db:migrate" }
        : source.Has("config.ru") ? new("bundle exec rackup -p $PORT") : null;

    public override async Task BuildAsync(BuildShell shell, CancellationToken cancel)
    {
        shell.Require("bundle", Gemfile);
        await InstallAsync(shell, cancel);
        _isInstalled = true;
        if (!HasAssets)
            return;
        shell.Variables.TryAdd("RAILS_ENV", "production");
        shell.Variables.TryAdd("SECRET_KEY_BASE", "only-for-the-build");
        await shell.RunAsync(Precompile, cancel);
    }

    public override ProjectKind? Infer() => source.Has("_config.yml")
        ? new("a Jekyll site") { Generator = "JEKYLL_ENV=production bundle exec jekyll build" } : null;

    public override ImageSteps StepsInImage() => new("bundle install", HasAssets ? Precompile : "", $"rm -f {Settings}")
    {
        Variables = { ["SECRET_KEY_BASE"] = "only-for-the-build" },
        Lasting = new(Production) { ["BUNDLE_PATH"] = "/app/vendor/bundle", ["BUNDLE_WITHOUT"] = "development:test" },
    };

    public override bool IsDependency(string name) => _isInstalled && name == "vendor";

    /// <summary>The project's own settings outrank variables, and also apply on the nodes.</summary>
    async Task InstallAsync(BuildShell shell, CancellationToken cancel)
    {
        var given = source.Read(Settings).Split(['\r', '\n'], StringSplitOptions.RemoveEmptyEntries);
        string[] changed = ["---", .. given.Where(static line => !ReplacedSetting().IsMatch(line)), .. OwnSettings];
        source.Replace(Settings, string.Join('\n', changed));
        shell.Variables["BUNDLE_APP_CONFIG"] = shell.Variables["BUNDLE_GEMFILE"] = null;
        await shell.RunAsync("bundle install", cancel);
        source.Replace(Settings, string.Join('\n', changed.Where(static line => !HostSetting().IsMatch(line))));
    }
}

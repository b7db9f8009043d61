using QuilActors.Gateways.Apps;
using QuilActors.Hocon;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Apps;

/// <summary>Parses app.conf. Nodes parse it for any user who may deploy, so includes and substitutions are errors:
/// they could reveal the node's files and environment.</summary>
static class AppConf
{
    public const string FileName = AppArchive.ConfPath;

    const int BytesMax = 64 << 10;

    /// <summary>Returns a valid manifest without files.</summary>
    /// <param name="defaults">Supplies the values of absent keys, which makes <c>name</c> and <c>main</c> optional.
    /// </param>
    /// <exception cref="Refusal">The file is invalid. The message has one line for each problem.</exception>
    public static AppManifest Parse(byte[] bytes, AppManifest? defaults = null)
        => Read(bytes, FileName, defaults).Manifest;

    /// <summary>Like <see cref="Parse"/>, but also returns the build command.</summary>
    /// <param name="source">The file's name in messages.</param>
    public static (AppManifest Manifest, string? Build) Read(byte[] bytes, string source, AppManifest? defaults = null)
    {
        var problems = new SettingsProblems();
        var root = new HoconReader(Load(bytes, source), problems);
        var build = root.TextOrNull("build");
        var reader = new AppConfReader(root, defaults);
        var manifest = reader.Read();
        if (problems.Any)
            throw new Refusal(Refusal.Invalid, string.Join('\n', problems.All().Select(Line)));
        reader.CheckRules();
        return problems.All() is [var violation, ..]
            ? throw new Refusal(Refusal.Invalid, $"{violation.Origin}: {violation.Message}")
            : (manifest, build);
    }

    /// <summary>A file with <c>main</c>, or with <c>site</c> and no <c>process</c>, is no process app's.</summary>
    public static bool DescribesProcess(byte[] bytes, string source)
        => Peek(bytes, source) is var root && !root.Has("main") && (root.Has("process") || !root.Has("site"));

    /// <summary>The name as it is written, which may be invalid; null if there is none.</summary>
    public static string? NameIn(byte[] bytes, string source)
        => Peek(bytes, source).TextOrNull("name")?.Trim().ToLowerInvariant();

    /// <summary>A text setting as it is written; null if there is none.</summary>
    public static string? TextIn(byte[] bytes, string source, string section, string key)
        => Peek(bytes, source).ChildOrEmpty(section).TextOrNull(key)?.Trim();

    static HoconReader Peek(byte[] bytes, string source) => new(Load(bytes, source), new SettingsProblems());

    static HoconObject Load(byte[] bytes, string source)
    {
        if (bytes.Length > BytesMax)
            throw new Refusal(Refusal.Invalid, $"{source} is larger than {BytesMax >> 10} KiB; move data to the code");
        try
        {
            return HoconDocument.Load(source, new HoconOptions
            {
                AllowIncludes = false,
                AllowSubstitutions = false,
                ReadFile = _ => bytes,
            });
        }
        catch (HoconException e)
        {
            throw new Refusal(Refusal.Invalid, e.Message);
        }
    }

    static string Line(SettingsProblem problem)
        => $"{problem.Origin}: {problem.Path}{(problem.Value is { } value ? $" = {value}" : "")}: {problem.Message}";
}

using QuilActors.Hocon;
using QuilActors.Host.Apps;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The folder of a Wasm app or a site on the developer's machine, with its app.conf.</summary>
/// <param name="Folder">An absolute path.</param>
/// <param name="Conf">The bytes that were parsed. They are uploaded even if the file has changed since.</param>
/// <param name="Build">A shell command, or null.</param>
sealed record AppProject(string Folder, byte[] Conf, AppManifest Manifest, string? Build)
{
    /// <summary>See <see cref="AppRoutes.Access"/>; null if app.conf decides.</summary>
    public string? Access { get; init; }

    /// <summary>The developer's folder, of which <see cref="Folder"/> may be a built copy.</summary>
    public SourceFolder Source { get; init; } = new(Folder);

    /// <inheritdoc cref="DeployFlags.IsCommit"/>
    public bool IsCommit { get; init; }

    /// <summary>When its files were last written, if a build has since run in <see cref="Source"/> itself.</summary>
    public IReadOnlyDictionary<string, DateTime>? TimesBeforeBuild { get; init; }

    /// <summary>Whether the build has created or rewritten a file.</summary>
    public bool HasBuilt(string path, FileInfo file) => file.LastWriteTimeUtc > (TimesBeforeBuild is { } times
        ? times.GetValueOrDefault(path) : TimeOfSource(path));

    public static string FullPath(string path)
        => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, Directory.GetCurrentDirectory()));

    /// <summary>The path of app.conf, given that path or its folder.</summary>
    static string FindConf(string path) => NamedFile.Require(
        Path.GetFileName(path) == AppConf.FileName ? path : Path.Combine(path == "." ? "" : path, AppConf.FileName),
        "name the app's folder, or create one with `quil app new NAME`");

    /// <exception cref="CliException">app.conf is missing or invalid.</exception>
    public static AppProject Load(string path)
    {
        var file = FindConf(path);
        try
        {
            var bytes = new HoconOptions().ReadFile(file) ?? [];
            var (manifest, build) = AppConf.Read(bytes, file);
            return new(Path.GetDirectoryName(FullPath(file))!, bytes, manifest, build);
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, "Settings", invalid.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "NoFile", $"{file} cannot be read: {e.Message}");
        }
    }

    /// <summary>Such an app takes its settings from app.conf, so flags may only repeat them. They choose who may read
    /// a site, unless the file does.</summary>
    public AppProject Accepting(DeployFlags flags)
    {
        if (Manifest.Main is null && AppConf.TextIn(Conf, AppConf.FileName, "http", "public") is null)
        {
            // `quil app dev` sends only the file.
            var conf = flags.IsPublic == true ? ConfText.With(Conf, ("http.public", "true")) : Conf;
            return Repeating(flags with { IsPublic = null }) with
            { Conf = conf, Access = SiteAccess.Of(flags.IsPublic) };
        }
        return Repeating(flags);
    }

    DateTime TimeOfSource(string path)
        => Source.Has(path) && RealPath.Of(Source.PathOf(path)) is { } real ? File.GetLastWriteTimeUtc(real) : default;

    AppProject Repeating(DeployFlags flags)
    {
        const string AsProcess = "remove `main` from app.conf, and add a `process` section";
        (string Flag, string Hint)? conflict = flags switch
        {
            { Image: not null } => ("--image", "run the command in another folder"),
            { HasDatabase: true } => ("--database", AsProcess),
            { Volumes: [_, ..] } => ("--volume", AsProcess),
            { With: [_, ..] } => ("--with", AsProcess),
            { Method: not (BuildMethod.Auto or BuildMethod.Installed or BuildMethod.Site) }
                => (BuildFlags.Build, AsProcess),
            { Context: not (null or ".") } => (BuildFlags.Context, "remove the flag"),
            { IsForHosts: true } => (BuildFlags.Pool, "remove the flag; the members run such apps"),
            { Pulls: true } => ("--pull", "remove the flag"),
            { IsDryRun: true } => ("--dry-run", "try the app with `quil app dev`"),
            { Name: { } name } when name != Manifest.Name => ("--name", $"set `name = {name}` in app.conf"),
            { IsPublic: true } when !Manifest.Http.IsPublic => ("--public", "set `http.public = true` in app.conf"),
            { IsPublic: false } when Manifest.Http.IsPublic => ("--private", "set `http.public = false` in app.conf"),
            _ => null,
        };
        return conflict is not var (flag, hint) ? this with { IsCommit = flags.IsCommit }
            : throw new CliException(ExitCode.Usage, "Usage", $"{flags.Advice.Name(flag)} is for process apps, "
                + $"but the app.conf in {Folder} describes a Wasm app or a site", hint);
    }
}

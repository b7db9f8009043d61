using QuilActors.Hocon;
using QuilActors.Host.Apps;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>An app's folder on the developer's machine, with its app.conf.</summary>
/// <param name="Folder">An absolute path.</param>
/// <param name="Conf">The bytes that were parsed. They are uploaded even if the file has changed since.</param>
/// <param name="Build">A shell command, or null.</param>
sealed record AppProject(string Folder, byte[] Conf, AppManifest Manifest, string? Build)
{
    public static string FullPath(string path)
        => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path, Directory.GetCurrentDirectory()));

    /// <summary>The path of app.conf, given that path or its folder.</summary>
    public static string FindConf(string path) => NamedFile.Require(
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
}

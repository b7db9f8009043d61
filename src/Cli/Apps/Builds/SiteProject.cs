using QuilActors.Host.Apps;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>Turns a detected site into one that an app.conf describes.</summary>
sealed class SiteProject(ProcessProject project, Action<string> say)
{
    /// <param name="built">The app's folder after its build.</param>
    /// <exception cref="CliException">It has no page.</exception>
    public AppProject Find(SourceFolder built)
    {
        if (project.Manifest.Site is not null)
            return Describe(built, folder: null, fallback: null);
        var kind = project.Recipe.Kind!;
        var folder = (project.Build is null ? kind.Folder : null)
            ?? (Directory.Exists(built.Root) ? SiteOutput.Find(project.Source, built, kind) : null)
            ?? throw new CliException(ExitCode.Usage, "NoFile",
                $"found no command that starts the app, and no folder with an {SiteOutput.Index} after its build",
                $"for a server, add a start script, or a {Procfile.FileName} with a line such as `{Procfile.Example}`; "
                    + $"for a site, set `name`, `build` and `site.folder` in {AppConf.FileName}");
        var site = built.Folder(folder);
        // A site with a page for missing files has a file for each of its other pages.
        var fallback = kind.Fallback is { } page && site.Has(page)
            && (page != SiteOutput.Index || !site.Has(SitePaths.NotFoundPage)) ? page : null;
        say($"serving {(folder == "." ? "the app's folder" : folder)} as a static site"
            + (fallback is null ? "" : $", with {fallback} for paths that name no file"));
        if (SiteOutput.BaseOf(site) is { } path)
            say($"warning: the page expects its files below /{path}/; change the project's base path to /");
        return Describe(built, folder, fallback);
    }

    /// <exception cref="CliException">The project's app.conf or a flag does not fit a site.</exception>
    public AppProject Describe(SourceFolder built, string? folder, string? fallback)
    {
        var conf = ConfText.With(project.Draft.Conf, ("name", project.Draft.Name),
            ("site.folder", project.Manifest.Site is null ? folder : null), ("site.fallback", fallback));
        try
        {
            return new AppProject(built.Root, conf, AppConf.Parse(conf), Build: null) { Source = project.Source }
                .Accepting(project.Flags with { Method = BuildMethod.Auto, Context = null, Pulls = false });
        }
        catch (Refusal invalid)
        {
            throw new CliException(ExitCode.Usage, "Settings", invalid.Message,
                $"the project is {project.Recipe.Kind!.Title}; for a server, add a {Procfile.FileName}");
        }
    }
}

using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>What a command line asks to deploy, unless that is a Wasm app or a site: a folder's code, an image, or the
/// services of a Compose file.</summary>
/// <param name="Image">The app's own image, if it is pulled or built.</param>
sealed record DeployPlan(ProcessProject Project, ComposeProject? Compose = null, ImageSource? Image = null)
{
    public const string NoCode = "--no-code";

    const int PortsShownMax = 8;

    /// <summary>The log's first lines: what was detected, and how to choose otherwise.</summary>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>Whether the command line names the root of a workspace, and not the project's own folder.</summary>
    public bool IsWholeWorkspace { get; init; }

    /// <summary>Null if a build that fails is not repeated in an image.</summary>
    public BuildRetry? Retry { get; init; }

    /// <summary>Gives the plan for a machine that cannot get the base image; null if that ends the deploy.</summary>
    public Func<DeployPlan>? WithoutImage { get; init; }

    /// <summary>What the project's own files have added to it; null for a stack, a site or a foreign image.</summary>
    public StatedProject? Stated { get; init; }

    /// <summary>The absolute path of the project's folder.</summary>
    public static string FolderOf(string path, ComposeFlags compose) => FilesOf(path, compose) is [var first, ..]
        ? Path.GetDirectoryName(Path.GetFullPath(NamedFile.Require(first, "name a Compose file, or the app's folder")))!
        : ProcessProject.FolderOf(path);

    /// <summary>Whether the command line means a Compose project.</summary>
    public static bool IsCompose(string path, DeployFlags flags, ComposeFlags compose)
        => !compose.IsEmpty || FilesOf(path, compose) is [_, ..]
            || (flags is { Image: null, Method: BuildMethod.Auto }
                && ComposeReader.FindIn(FolderOf(path, compose)) is { } file
                && (ProcessProject.WebServiceIn(path) is not null
                    || (!ProcessProject.HasOwnApp(path) && !ProjectSurvey.HasOnlyDatabases(file, flags))));

    /// <summary>A folder's own app comes first, then its Compose file, then its Dockerfile, and then what its other
    /// files imply.</summary>
    /// <returns>Null for a Wasm app, or a site that its app.conf describes and builds.</returns>
    public static DeployPlan? Load(string path, DeployFlags flags, ComposeFlags compose, Func<string, string?> shell)
    {
        var folder = FolderOf(path, compose);
        compose = compose with { Files = FilesOf(path, compose) };
        if (IsCompose(path, flags, compose))
            return LoadCompose(folder, flags, compose, shell);
        return flags.Image is null ? new BuildChooser(path, flags, shell).Choose()
            : flags.Method is BuildMethod.Auto or BuildMethod.Dockerfile ? LoadImage(path, flags)?.WithStatements()
            : throw new CliException(ExitCode.Usage, "Usage", $"{BuildFlags.Build} contradicts {BuildFlags.Image}");
    }

    /// <summary>An app that consists of add-ons, to which others are linked.</summary>
    /// <param name="path">Its app.conf applies, unless that is the current folder, which may be another app's.</param>
    public static DeployPlan LoadAddOns(string path, DeployFlags flags, ComposeFlags compose)
    {
        if (flags is not { Name: { } name, With: [_, ..], Image: null, Method: BuildMethod.Auto } || !compose.IsEmpty)
        {
            throw new CliException(ExitCode.Usage, "Usage", $"{NoCode} needs a name and a service, and builds nothing",
                $"use it as in `quil app deploy --name db --with postgres {NoCode}`");
        }
        var stack = AddOns.StackOf(flags.With.Select(AddOns.Named));
        return new(ProcessProject.Load(path, flags, new(name, stack, IgnoresConf: path == "."))!);
    }

    /// <param name="flags">With an image.</param>
    public static DeployPlan? LoadImage(string path, DeployFlags flags)
    {
        var image = ImageSource.Of(flags.Image!);
        StackOrigin? origin = image switch
        {
            ImageSource.Registry(var name)
                => new(ImageName.TryParse(name)!.Repository.Split('/')[^1], ImageReference: name),
            ImageSource.Build when flags.SkipsBuild
                => throw new CliException(ExitCode.Usage, "Usage",
                    $"{flags.Advice.Name(BuildFlags.NoBuild)} contradicts deploying a Dockerfile"),
            ImageSource.Build(var context)
                => new(Path.GetFileName(Path.TrimEndingDirectorySeparator(context)), ImageReference: "Dockerfile"),
            _ => null,
        };
        if (ProcessProject.Load(path, flags, origin) is not { } project)
            return null;
        if (image is not ImageSource.Build own)
        {
            return flags.Context is null or "." ? new(project, Image: origin is null ? null : image)
                : throw new CliException(
                    ExitCode.Usage, "Usage", $"{BuildFlags.Context} is for a Dockerfile or a workspace");
        }
        var build = DockerfileContext.Apply(own, project.Source, flags.Context);
        var (seen, home) = (project.Source.Relative(build.Context), project.Source.Relative(own.Context));
        var other = flags.Advice.Flag(BuildFlags.Context, seen == home ? "." : home);
        var remark = $"the Dockerfile's context is {(seen == "." ? "the app's folder" : seen)}; {other} changes that";
        return new(project, Image: build) { Remarks = (seen, home) is (".", ".") ? [] : [remark] };
    }

    /// <summary>Adds what the project's files say about its data and its commands.</summary>
    public DeployPlan WithStatements()
    {
        var isOwnImage = Image is ImageSource.Build { Context: var context, Dockerfile: var file }
            && Project.Source.Folder(Path.GetDirectoryName(Path.Combine(context, file ?? "Dockerfile"))!)
                == Project.Source;
        if (Stated is not null || Project.Recipe.IsSite || (Project.Flags.Image is not null && !isOwnImage))
            return this;
        try
        {
            var stated = new StatedProject(Project, isOwnImage);
            return this with { Project = stated.Project, Stated = stated };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "NoFile", $"{Project.Source.Root} cannot be read: {e.Message}");
        }
    }

    /// <summary>The remarks, and then what was taken from the project's files.</summary>
    public IEnumerable<string> AllRemarks() => Remarks.Concat(Stated?.Remarks() ?? []);

    public List<string> Warnings() =>
    [
        .. Compose?.Report.Warnings() ?? [],
        .. Image is ImageSource.Registry(var name) && EarlyAnswers.WarningOf(new("", name)) is { } one
            ? [one] : WithheldSecrets.Warnings(this),
    ];

    public List<string> Notes()
    {
        if (Compose is null)
        {
            var file = Path.GetFileName(ComposeReader.FindIn(Project.Source.Root));
            var remedy = Project.Flags.Advice.IsOnMember ? $"use {Project.Flags.Advice.Flag(BuildFlags.File, file)}"
                : "name it";
            return file is not null && Project.Flags.Image is null
                ? [$"{file} is not deployed, because the folder has an app of its own; to deploy it, {remedy}"] : [];
        }
        var named = Compose.Services.SelectMany(static service => service.Settings.Environment.Keys);
        var notes = Compose.Report.Notes();
        foreach (var name in Project.Manifest.Vars.Keys.Except(named).Where(_ => Compose.Web is null))
            notes.Add($"{AppConf.FileName}: vars.{name} has no effect, because no service's environment has it");
        if (Unpublished(Compose, Project.Manifest.Process!.Tcp ?? []) is [_, ..] ports)
        {
            notes.Add($"private, unlike under Docker: {string.Join(", ", ports.Take(PortsShownMax))}; `quil app "
                + $"forward` reaches such a port, and `tcp` in {AppConf.FileName} publishes it");
        }
        return notes;
    }

    static List<ServicePort> Unpublished(ComposeProject compose, IReadOnlyList<PublishedPort> tcp) =>
    [
        .. from service in compose.Services
           from port in service.Ports
           let target = new ServicePort(service.Name, port.Port)
           where port.IsPublished && target != compose.Web && tcp.All(one => one.Target != target)
           select target,
    ];

    /// <summary>The Compose files that the command line names.</summary>
    public static IReadOnlyList<string> FilesOf(string path, ComposeFlags compose)
    {
        var isYaml = Path.GetFileName(path).ToLowerInvariant().Split('.').Skip(1).Any(one => one is "yaml" or "yml");
        var isOther = File.Exists(path) && Path.GetExtension(path) is "" or ".json" or ".txt"
            && Path.GetFileName(path) is not ("Dockerfile" or Procfile.FileName or NodeToolchain.Manifest);
        if (!Directory.Exists(path) && (isYaml || isOther))
            return [path, .. compose.Files];
        var extendsFolder = path != "." && compose.Files is [_, ..];
        return extendsFolder && ComposeReader.FindIn(ProcessProject.FolderOf(path)) is { } usual
            ? [usual, .. compose.Files] : compose.Files;
    }

    /// <param name="compose">With all the files that are named.</param>
    public static DeployPlan LoadCompose(
        string folder, DeployFlags flags, ComposeFlags compose, Func<string, string?> shell)
    {
        var conflict = flags switch
        {
            { Image: not null } => "--image",
            { Method: not BuildMethod.Auto } => BuildFlags.Build,
            { Context: not (null or ".") } => BuildFlags.Context,
            { HasDatabase: true } => "--database",
            { Volumes: [_, ..] } => "--volume",
            { With: [_, ..] } => "--with",
            _ => null,
        };
        if (compose.Files is [] && ComposeReader.FindIn(folder) is null)
        {
            throw new CliException(ExitCode.Usage, "Usage", flags.Advice.IsOnMember
                ? $"{flags.Advice.Name(compose.Web is null ? "--profile" : "--web")} is for a Compose file, "
                    + "and the app's folder has none"
                : $"--web, --profile, --env-file and --allow-path are for a Compose file, and {folder} has none");
        }
        if (conflict is not null)
        {
            throw new CliException(ExitCode.Usage, "Usage",
                $"{flags.Advice.Name(conflict)} does not apply to a Compose file",
                "list images, services and volumes in that file");
        }
        var project = new ComposeReader(flags, compose, shell.Invoke).Read(folder);
        var origin = new StackOrigin(project.Name, project.Draft(), IgnoresConf: project.MountsConf);
        var alone = flags.Advice.Flag(BuildFlags.Build, "dockerfile");
        var choice = ImageSource.DockerfileIn(folder) is { } file ? $"; {alone} builds only the {file}" : "";
        return new(ProcessProject.Load(folder, flags, origin)!, project)
        { Remarks = compose.Files is [] ? [$"detected the Compose file {project.Files[0]}{choice}"] : [] };
    }
}

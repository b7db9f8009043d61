using QuilActors.Host.Apps;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Chooses between a folder's Dockerfile, the installed runtime, an official image and a static site. A
/// project with a web command is built from source, unless its Dockerfile does more. Any other one is built from its
/// Dockerfile, if it has one.</summary>
sealed class BuildChooser(string path, DeployFlags flags, Func<string, string?> shell)
{
    static readonly string[] ImageTools = ["docker", "podman", "buildah"];

    readonly SourceFolder _source = new(ProcessProject.FolderOf(path));
    readonly LocalTools _tools = new(shell("PATH") ?? Programs.SearchPath);
    readonly List<string> _remarks = [];

    /// <summary>A developer's machine need not have the runtimes of the members, nor a tool that builds images.
    /// </summary>
    bool IsOnMember => shell(GeneratedVariables.Seed) is not null;

    /// <summary>Whether an earlier attempt could not get the base image of the Dockerfile.</summary>
    bool LacksBaseImage { get; init; }

    bool MayChoose => flags is { Method: BuildMethod.Auto, SkipsBuild: false };

    bool IsJava => new JavaToolchain(_source).Matches;

    string? Dockerfile => ImageSource.DockerfileIn(_source.Root);

    /// <summary>A Dockerfile would leave out the Procfile's other commands.</summary>
    bool PrefersDockerfile => Dockerfile is not null && Procfile.Read(_source) is { Release: null, Workers.Count: 0 };

    /// <returns>Null for a Wasm app, or a site that its app.conf describes and builds.</returns>
    public DeployPlan? Choose()
    {
        try
        {
            return Detect()?.WithStatements();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, "NoFile", $"{_source.Root} cannot be read: {e.Message}");
        }
    }

    DeployPlan? Detect()
    {
        var survey = new ProjectSurvey(_source, flags);
        if (flags.Method == BuildMethod.Dockerfile)
            return FromDockerfile(Dockerfile ?? RequireOne(survey.NestedDockerfiles()));
        if (!ProcessProject.DescribesProcess(path))
            return NeedsImage(AppProject.Load(path)) ? From(new() { Kind = new("a site") }, needsVersion: false) : null;
        var (package, isDeclared) = (new PackageJson(_source), ProcessProject.HasCommands(path));
        var isInVain = !isDeclared && NodeFrameworks.StartsInVain(package);
        if (ProcessProject.HasOwnApp(path) && !isInVain && flags.Method != BuildMethod.Site)
        {
            if (!isDeclared && NodeFrameworks.StartsDevelopmentServer(package))
                Remark($"`npm start` runs a development server; {Advise(BuildMethod.Site)} serves the built pages");
            return FromOwnApp(survey);
        }
        if (flags.Method == BuildMethod.Auto && Dockerfile is { } file)
            return FromDockerfile(file);
        if (survey.FindOnlyApp(flags.Name ?? "NAME", IsOnMember) is { } app)
            return FromWorkspace(app);
        var nested = flags.Method == BuildMethod.Auto && survey.NestedDockerfiles() is [var only]
            && survey.NestedProjects() is [_] ? only : null;
        if ((nested is null || !IsJava) && survey.Infer() is { } recipe)
        {
            if (isInVain)
                Remark("the start script is not used, because it would not serve the built app");
            return From(recipe, needsVersion: true);
        }
        if (isInVain)
            return FromOwnApp(survey);
        if (nested is not null)
            return FromDockerfile(nested);
        if (OtherLanguages.In(_source) is { } language)
            throw CannotBuild(language);
        if (!Toolchain.All(_source).Any(static one => one.Matches) && survey.NestedProjects() is [var first, ..] all)
        {
            throw new CliException(ExitCode.NotFound, "NoFile",
                $"found no app in {_source.Root} itself, but projects in {string.Join(", ", all)}",
                IsOnMember ? $"choose one with `quil app source {flags.Name} --path {first}`, and deploy again"
                    : $"name the folder of one, as in `quil app deploy {first}`");
        }
        return From(new(), needsVersion: true);
    }

    static string List(IEnumerable<string> words) => string.Join(" and ", words);

    static string DescribeUnmet((Toolchain Toolchain, int[] Version) one)
        => $"{one.Toolchain.Demand!.Origin} asks for {one.Toolchain.Title} {one.Toolchain.Demand.Range}, "
            + $"but {string.Join('.', one.Version)} is installed";

    DeployPlan ChooseWith(BuildMethod method)
        => new BuildChooser(path, flags with { Method = method }, shell).Choose()!;

    string Advise(string flag, string value) => flags.Advice.Flag(flag, value);

    string Advise(BuildMethod method) => Advise(BuildFlags.Build, $"{method}".ToLowerInvariant());

    string RequireOne(List<string> files) => files is [var only] ? only : throw new CliException(
        ExitCode.NotFound, "NoFile", $"there is no Dockerfile at the top of {_source.Root}",
        $"name one with {Advise(BuildFlags.Image, files.FirstOrDefault("FOLDER/Dockerfile"))}, "
            + $"or return to {Advise(BuildMethod.Auto)}");

    CliException CannotBuild(string language) => new(ExitCode.Usage, "Settings",
        $"the project is written in {language}, for which there are no build steps",
        (Dockerfile is null ? "add a Dockerfile" : $"build its {Dockerfile} with {Advise(BuildMethod.Dockerfile)}")
            + $", or set `build` and `process.web` in {AppConf.FileName}"
            + (ComposeReader.FindIn(_source.Root) is null ? ""
                : $"; add a database with {Advise("--with", "postgres")}"));

    void Remark(string text) => _remarks.Add($"note: {text}");

    /// <summary>For an app that its app.conf describes.</summary>
    bool NeedsImage(AppProject project)
        => project is { Manifest: { Main: null, Site.Folder: not null }, Build: { } build }
            && (flags.Method == BuildMethod.Official || (IsOnMember && MayChoose && Toolchain.All(_source).Any(
                one => one.Matches && !_tools.Has(one.Tool) && build.Split(' ').Intersect(one.Programs).Any())));

    DeployPlan? FromDockerfile(string file, string cause = "")
    {
        var name = flags.Name ?? ProcessProject.NameIn(path)
            ?? (file == Dockerfile ? null : ProcessProject.NameFrom(Path.GetFileName(_source.Root)));
        var image = file == Dockerfile ? _source.Root : _source.PathOf(file);
        if (cause != "" && Path.GetFileName(ComposeReader.FindIn(_source.Root)) is { } compose)
            Remark($"{compose} is not deployed beside the app; {Advise(BuildFlags.File, compose)} deploys it");
        return DeployPlan.LoadImage(path, flags with { Image = image, Name = name }) is not { } plan ? null : plan with
        {
            Remarks =
            [
                $"detected {file}{cause}; to build without it, use {Advise(BuildMethod.Official)}, "
                    + $"{Advise(BuildMethod.Installed)} or {Advise(BuildMethod.Site)}",
                .. plan.Remarks, .. _remarks,
            ],
        };
    }

    DeployPlan? FromOwnApp(ProjectSurvey survey)
    {
        var plain = ProcessProject.Load(path, flags)!;
        if (plain.Build is null && !flags.SkipsBuild && OtherLanguages.In(_source) is { } language
            && OtherLanguages.NeedsBuild(_source, plain.Manifest.Process!.Web ?? ""))
            return MayChoose && PrefersDockerfile ? FromDockerfile(Dockerfile!) : throw CannotBuild(language);
        if (plain.Build is null && MayChoose && PrefersDockerfile && IsJava
            && OtherLanguages.NeedsBuild(_source, plain.Manifest.Process!.Web ?? ""))
            return FromDockerfile(Dockerfile!);
        if (MayChoose && !LacksBaseImage && flags.Context is null && PrefersDockerfile
            && DockerfileStatements.Advantage(plain) is { } advantage && Array.Exists(ImageTools, _tools.Has))
        {
            return FromDockerfile(Dockerfile!, $", which is used because {advantage}")! with
            { WithoutImage = () => new BuildChooser(path, flags, shell) { LacksBaseImage = true }.Choose()! };
        }
        // A project with a build command of its own is deployed without its workspace.
        var recipe = plain.Build is null || flags.Context is not null ? survey.Declared() : new();
        if (recipe.Node is not null && MayChoose && flags.Context is null && PrefersDockerfile)
            return FromDockerfile(Dockerfile!);
        if (recipe.Node is null && survey.Workspace is { } workspace && flags is { Context: null, SkipsBuild: false })
        {
            Remark("the package is installed alone, without its workspace's lock file; "
                + $"{Advise(BuildFlags.Context, _source.Relative(workspace.Root.Root))} installs it at the root");
        }
        return From(recipe, needsVersion: recipe.Node is not null);
    }

    DeployPlan? FromWorkspace(PackageJson app)
    {
        var (folder, inside) = (app.Folder, _source.Relative(app.Folder.Root));
        if (_source.Has(AppConf.FileName))
        {
            throw new CliException(ExitCode.Usage, "Settings",
                $"the workspace's app is {inside}, so {AppConf.FileName} at its root would have no effect",
                $"move that file to {inside}");
        }
        var name = flags.Name ?? ProcessProject.NameIn(folder.Root)
            ?? ProcessProject.NameFrom(Path.GetFileName(_source.Root));
        var chosen = flags with { Name = name, Context = folder.Relative(_source.Root) };
        var plan = new BuildChooser(folder.Root, chosen, shell).Choose()
            ?? throw new CliException(ExitCode.Usage, "Usage", $"the workspace's app is {inside}",
                IsOnMember ? $"choose it with `quil app source {name} --path {inside}`" : "name that folder");
        return plan with
        {
            Remarks = [$"detected a workspace, whose only app is {inside}", .. plan.Remarks],
            IsWholeWorkspace = true,
        };
    }

    /// <param name="needsVersion">Whether a runtime below the project's version counts as missing.</param>
    DeployPlan? From(Recipe recipe, bool needsVersion)
    {
        Check(recipe);
        var project = ProcessProject.Load(path, flags, recipe: recipe)!;
        var toolchains = ProcessBuilder.Required(project);
        var runtimes = List(toolchains.Select(static one => one.Title));
        var missing = toolchains.FindAll(one => !one.IsInstalled(_tools, builds: project.Build is null));
        var unmet = (from one in toolchains.Except(missing)
                     let version = one.Demand is null ? null : _tools.VersionOf(one.Tool)
                     where version is not null && !one.Demand!.Allows(version)
                     select (Toolchain: one, Version: version)).ToList();
        var old = unmet.FindAll(
            one => needsVersion && new VersionDemand("", $"<{one.Toolchain.Tag}").Allows(one.Version));
        var lacks = List(missing
            .Select(one => _tools.Has(one.Tool) ? one.MissingIn(_tools) ?? $"a tool of {one.Title}" : one.Title)
            .Concat(old.Select(static one => $"{one.Toolchain.Title} {one.Toolchain.Demand!.Range}")));
        var cause = IsOnMember && MayChoose && lacks != "" ? $", because the member lacks {lacks}" : null;
        if (cause is not null && PrefersDockerfile && ProcessProject.DescribesProcess(path))
            return FromDockerfile(Dockerfile!, $", which is used{cause[1..]}");
        // The version that a Node.js project names also decides over a later one, which may have dropped its APIs.
        var prefersImage = cause is null && IsOnMember && MayChoose && toolchains is [NodeToolchain node]
            && unmet is [(_, [var major, ..])] && node.Tag != $"{major}";
        if (prefersImage)
            cause = $", because {DescribeUnmet(unmet[0])}";
        // No node reports its JVM, so only an image is sure to have the right one.
        if (cause is null && MayChoose && project.Build is null && toolchains.Exists(static one => one is JavaToolchain)
            && toolchains.TrueForAll(static one => one is JavaToolchain or NodeToolchain)
            && (IsOnMember || Array.Exists(ImageTools, _tools.Has)))
            (cause, prefersImage) = ("", missing is []);
        if (cause is not null || flags.Method == BuildMethod.Official)
            project = project with { Recipe = recipe with { UsesImage = true } };
        if (Dockerfile is { } unused && flags.Method == BuildMethod.Auto)
            Remark($"{unused} is not built for the folder's own app; {Advise(BuildMethod.Dockerfile)} builds it");
        if (project.Recipe.UsesImage)
        {
            var images = List(OfficialImage.Check(project, toolchains).Select(static one => one.Image));
            return Plan($"building in the official image {images}{cause}", BuildMethod.Installed) with
            { WithoutImage = prefersImage ? () => ChooseWith(BuildMethod.Installed) : null };
        }
        foreach (var one in unmet)
            _remarks.Add($"warning: {DescribeUnmet(one)}; {Advise(BuildMethod.Official)} uses {one.Toolchain.Image}");
        if (toolchains is [] || flags.SkipsBuild)
            return Plan(recipe.IsSite ? "hidden files such as .git and .env are not served" : "using no runtime", null);
        var plan = Plan($"building with the installed {runtimes}", BuildMethod.Official);
        if (!IsOnMember || !MayChoose)
            return plan;
        var other = PrefersDockerfile ? BuildMethod.Dockerfile : BuildMethod.Official;
        return plan with
        {
            Retry = new(() => ChooseWith(other), _tools)
            { IsUnmet = unmet is [_, ..] || toolchains.Exists(one => one.Manager is { } tool && !_tools.Has(tool)) },
        };

        DeployPlan Plan(string how, BuildMethod? otherwise)
        {
            var title = recipe.Kind?.Title ?? (toolchains is [] ? "a project with its own commands"
                : $"a {runtimes} project");
            var place = recipe.Node is { IsInWorkspace: true } ? " in a workspace" : "";
            var choice = otherwise is { } method ? $"{Advise(method)} chooses otherwise"
                : $"with a Dockerfile, {Advise(BuildMethod.Dockerfile)} chooses otherwise";
            var line = flags.SkipsBuild ? $"detected {title}" : $"detected {title}{place}; {how}; {choice}";
            return new(project) { Remarks = [line, .. _remarks] };
        }
    }

    void Check(Recipe recipe)
    {
        if (recipe.Kind?.Problem is var (cause, remedy))
            throw new CliException(ExitCode.Usage, "Settings", cause, remedy);
        if (flags.Context is { } context && _source.Folder(context) != recipe.RootOf(_source))
        {
            throw new CliException(ExitCode.Usage, "Usage", $"the context {context} is not the root of a workspace "
                + "that lists this package, and no Dockerfile is built",
                $"return to {Advise(BuildFlags.Context, ".")}");
        }
        if (flags is { Method: BuildMethod.Official, SkipsBuild: true })
            throw new CliException(ExitCode.Usage, "Usage", "--no-build contradicts building in an official image");
        if (recipe.IsSite && flags is { HasDatabase: true } or { Volumes: [_, ..] } or { With: [_, ..] })
        {
            throw new CliException(ExitCode.Usage, "Usage",
                $"the project is {recipe.Kind!.Title}, which can have no database, service or volume",
                $"deploy it without them, or add a {Procfile.FileName} with the command of its server");
        }
    }
}

using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary><c>quil app deploy --remote</c>: uploads only the source, and follows the build on a member.</summary>
sealed class RemoteDeploy(CliContext context, ParseResult parsed, string path, DeployFlags flags, ComposeFlags compose)
{
    readonly SourceFolder _source = new(DeployPlan.FolderOf(path, compose));
    readonly bool _isCompose = DeployPlan.IsCompose(path, flags, compose);

    bool IsPulled => flags.Image is { } image && ImageSource.Of(image) is ImageSource.Registry;

    public async Task RunAsync(bool resetsFlags, DeployConsent consent, CancellationToken cancel)
    {
        if (compose.AllowedPaths is [_, ..] || flags.IsDryRun)
            throw new CliException(ExitCode.Usage, "Usage", "--remote takes neither --allow-path nor --dry-run");
        if (!_isCompose && flags.Image is null && new ProjectSurvey(_source, flags).NeedsWorkspace)
        {
            throw new CliException(ExitCode.Usage, "Usage",
                $"--remote would upload {_source.Root} without its workspace",
                "choose the package with `quil app source NAME --path FOLDER`, and deploy the root with that --name");
        }
        using var admin = context.Admin(parsed);
        var (name, words) = (flags.Name ?? FindName(), Words(resetsFlags, consent));
        var isNamed = (flags.Name ?? ProcessProject.NameIn(_source.Root)) is not null;
        var marks = await ProjectIdentity.ClaimAsync(admin, _source.Root, name, isNamed, cancel);
        await SendVariablesAsync(admin, name, cancel);
        using var folder = new BuildFolder(name);
        using var body = new StreamContent(IsPulled ? Stream.Null : Pack(folder.PathOf("source.tar.gz"), cancel));
        var route = words.Aggregate(
            AppBuildRoutes.Submit.With(AppRoutes.App, name), (all, word) => all.With(AppBuildRoutes.Flag, word));
        route = marks.Aggregate(route, static (all, mark) => all.With(AppRoutes.Project, mark));
        await BuildVerbs.FollowAsync(context, parsed, admin, await admin.UploadAsync(route, body, cancel), cancel);
    }

    static IEnumerable<string> Each(string name, params IEnumerable<string?> values)
        => values.OfType<string>().Select(value => $"{name}={value}");

    /// <summary>A Compose file may be valid only with the variables that the member has.</summary>
    string FindName()
    {
        if (!_isCompose)
        {
            return (DeployPlan.Load(path, flags, compose, context.Environment)?.Project.Manifest
                ?? AppProject.Load(path).Manifest).Name;
        }
        return new KeptFlags(path, flags, compose, context.Environment).FindName()
            ?? throw new CliException(ExitCode.Usage, "Usage", "the app has no name", "choose one with --name");
    }

    List<string> Words(bool resetsFlags, DeployConsent consent)
    {
        (string Word, bool IsOn)[] switches =
        [
            (BuildFlags.Public, flags.IsPublic == true), (BuildFlags.Private, flags.IsPublic == false),
            ("--database", flags.HasDatabase), ("--no-build", flags.SkipsBuild), ("--pull", flags.Pulls),
            ("--force", flags.IsForced), (KeptFlags.ResetOption, resetsFlags),
            (BuildFlags.DiscardFiles, consent.DiscardsFiles), (BuildFlags.AdoptData, consent.AdoptsData),
        ];
        return
        [
            .. switches.Where(static one => one.IsOn).Select(static one => one.Word),
            .. Each(BuildFlags.Image, flags.Image is null || IsPulled ? flags.Image : Relative(flags.Image)),
            .. Each("--volume", flags.Volumes ?? []), .. Each("--with", flags.With), .. Each("--web", compose.Web),
            .. Each("--file", DeployPlan.FilesOf(path, compose).Select(Relative)),
            .. Each("--profile", compose.Profiles), .. Each(BuildFlags.Context, flags.Context),
            .. Each(BuildFlags.Build, flags.Method == BuildMethod.Auto ? null : $"{flags.Method}".ToLowerInvariant()),
            .. Each(BuildFlags.Outbound, AccessOptions.WordsOf(flags.Outbound)), .. Each(BuildFlags.Pool, flags.Pool),
        ];
    }

    string Relative(string file)
        => Path.GetRelativePath(_source.Root, file).Replace('\\', '/') is var inside && inside.Split('/')[0] != ".."
            ? inside : throw new CliException(
                ExitCode.Usage, "Usage", $"--remote uploads only {_source.Root}, which does not contain {file}");

    async Task SendVariablesAsync(AdminClient admin, string name, CancellationToken cancel)
    {
        var files = compose.EnvFiles is [] && _isCompose && _source.Has(".env")
            ? [_source.PathOf(".env")] : compose.EnvFiles;
        if (files is [])
            return;
        try
        {
            var variables = await SourceVerbs.ReadVariablesAsync(context, files, cancel, _isCompose);
            var change = new SourceChange { Variables = variables! };
            await admin.CallAsync(AppBuildRoutes.ChangeSource.With(AppRoutes.App, name), change, cancel);
        }
        catch (CliException e) when (e.Code == AdminErrors.Denied && compose.EnvFiles is [])
        {
            context.Complain("warning: .env is not sent, because only the scope 'all' sets a build's variables");
        }
    }

    FileStream Pack(string archive, CancellationToken cancel)
    {
        var rules = ProcessProject.IgnoredIn(_source, flags);
        var entries = TarPacker.WithinLimits(_source.Walk(entry => rules.Omits(entry.Path, entry.IsFolder)));
        var size = TarPacker.Pack(_source, entries, archive, cancel).Size;
        context.Say(parsed, $"uploading the source, {Units.Bytes(size)}");
        return size <= AppBuildRoutes.SourceBytesMax ? File.OpenRead(archive) : throw new CliException(
            ExitCode.Usage, "TooLarge", $"a source may have at most {Units.Bytes(AppBuildRoutes.SourceBytesMax)}",
            $"list what the build does not need in {IgnoreRules.FileName}");
    }
}

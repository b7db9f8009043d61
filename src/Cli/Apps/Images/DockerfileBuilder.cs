using QuilActors.Host.Setup;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>Builds a Dockerfile with the user's docker, podman or buildah, which keep their caches of layers.</summary>
sealed class DockerfileBuilder(Func<string, string?> environment, ImageCache cache, Action<string> say)
{
    public const string Variable = "QUIL_BUILDER";

    const string Docker = "docker", Podman = "podman", Buildah = "buildah";

    static readonly string[] Tools = [Docker, Podman, Buildah];

    /// <param name="archive">Gets the image, as from <c>docker save</c>.</param>
    public async Task BuildAsync(ImageSource.Build build, string platform, string archive, CancellationToken cancel)
    {
        if (!Directory.Exists(build.Context))
            throw new CliException(ExitCode.NotFound, "NoFile", $"there is no folder {build.Context} to build");
        using var inline = cache.NewFile();
        if (build.Inline is not null)
            await File.WriteAllTextAsync(inline.Path, build.Inline, cancel);
        var file = build.Inline is not null ? inline.Path : NamedFile.Require(
            Path.Combine(build.Context, build.Dockerfile ?? ImageSource.DockerfileIn(build.Context) ?? "Dockerfile"),
            "a build needs a Dockerfile");
        if (DockerfileVariables.OfferedIn(environment) is { Count: > 0 } offered)
            build = DockerfileVariables.AddTo(build, await File.ReadAllTextAsync(file, cancel), offered);
        var (tool, program) = await FindToolAsync(cancel);
        var name = build.Inline is null ? Path.GetRelativePath(build.Context, file) : "the inline Dockerfile";
        using var input = await BuildahInput.PrepareAsync(build, file, ImagePlatform.ForDocker(platform), program,
            tool == Buildah, words => new BuildShell(build.Context, say).RunAsync(Line([program, .. words]), cancel),
            cancel);
        if (input?.Faults.FirstOrDefault() is { } fault)
            throw new CliException(ExitCode.Failed, BuildShell.Failed, $"{name}:{fault}");
        foreach (var warning in input?.Warnings ?? [])
            say($"warning: {name}:{warning}");
        var shell = new BuildShell(build.Context, line =>
        {
            if ((input is null ? line : input.Log.Translate(line)) is { } shown)
                say(shown);
        });
        // The default format of podman and buildah drops HEALTHCHECK. Variables also reach a podman named docker.
        (shell.Variables["BUILDAH_FORMAT"], shell.Variables["BUILDAH_LAYERS"]) = (Docker, "true");
        // The next build of this file takes over the tag, which leaves this image to `image prune`.
        var tag = "localhost/quil-build:" + ImageCache.KeyOf($"{build.Context} {build.Dockerfile} {build.Target}");
        List<string> words = [program, "build", "--platform", ImagePlatform.ForDocker(platform), "-t", tag];
        words.AddRange(input?.Options ?? ["-f", file]);
        // A concurrent build with other arguments can move the tag, so the image is saved by its id.
        using var idFile = cache.NewFile();
        words.AddRange("--iidfile", idFile.Path);
        if (build.Target is { } target)
            words.AddRange("--target", target);
        if (build.Network is { } network)
            words.AddRange("--network", network);
        foreach (var (index, (secret, value)) in build.Secrets.Index())
        {
            shell.Variables[$"QUIL_SECRET_{index}"] = value;
            words.AddRange("--secret", $"id={secret},env=QUIL_SECRET_{index}");
        }
        try
        {
            await RunAsync(shell, $"{Line(words)} {HiddenArguments(build, shell)}.", input?.Log, cancel);
        }
        catch (CliException e) when (input?.Log is { Current: { } failed } log)
        {
            if (log.Note is { } note)
                say(note);
            var message = $"{name}:{failed.Line}: the step `{log.Summary}` failed; nothing was deployed";
            throw failed.Keyword == "FROM" ? new NoBaseImageException(e.ExitCode, message)
                : new CliException(e.ExitCode, e.Code, message);
        }
        catch (CliException e) when (tool == Buildah)
        {
            // It has not reached the first step. Unless it cannot run at all, the file or an option is at fault.
            if (await Programs.QueryAsync(program, ["info"], cancel) is not null)
                throw;
            throw new NoBaseImageException(e.ExitCode, e.Message, e.Hint);
        }
        var id = (await File.ReadAllTextAsync(idFile.Path, cancel)).Trim().Split(':')[^1];
        await shell.RunAsync(Line(tool == Buildah
            ? [program, "push", "--quiet", id, $"docker-archive:{archive}"]
            : [program, "save", "-o", archive, id]), cancel);
    }

    static async Task RunAsync(BuildShell shell, string command, BuildahLog? log, CancellationToken cancel)
    {
        try
        {
            await shell.RunAsync(command, cancel);
        }
        catch (CliException) when (log is { LacksHistory: true })
        {
            shell.Say("note: a base image has no history, so this Buildah starts again without its cache of layers");
            shell.Variables["BUILDAH_LAYERS"] = "false";
            await shell.RunAsync(command, cancel);
        }
    }

    static string Line(IEnumerable<string> words) => string.Join(
        ' ', words.Select(static word => OperatingSystem.IsWindows() ? $"\"{word}\"" : ShellWord.Quote(word)));

    /// <summary>The command is logged, and its arguments may be secrets, so they are passed in variables.</summary>
    static string HiddenArguments(ImageSource.Build build, BuildShell shell)
    {
        var options = new List<string>();
        foreach (var (name, value) in build.Args)
        {
            var variable = $"QUIL_ARG_{options.Count}";
            shell.Variables[variable] = $"{name}={value}";
            options.Add($"--build-arg \"{(OperatingSystem.IsWindows() ? $"%{variable}%" : $"${variable}")}\" ");
        }
        return string.Concat(options);
    }

    async Task<(string Tool, string Program)> FindToolAsync(CancellationToken cancel)
    {
        var wanted = environment(Variable)?.Trim().ToLowerInvariant() is { Length: > 0 } chosen ? [chosen] : Tools;
        if (!Tools.Contains(wanted[0]))
            throw new CliException(ExitCode.Usage, "Usage", $"{Variable} must be one of {string.Join(", ", Tools)}");
        var found = wanted.SelectMany(
            tool => Programs.Find(tool, environment("PATH") ?? "").Take(1), (tool, path) => (tool, path)).ToList();
        foreach (var candidate in found)
        {
            // A client can lack its engine. The last one is used anyway, so that the user sees its own message.
            if (candidate == found[^1] || await Programs.QueryAsync(candidate.path, ["info"], cancel) is not null)
                return candidate;
        }
        throw new NoBaseImageException(ExitCode.NotFound,
            $"a Dockerfile needs {string.Join(" or ", wanted)} on your PATH",
            "install it, or build elsewhere and name the result with --image");
    }
}

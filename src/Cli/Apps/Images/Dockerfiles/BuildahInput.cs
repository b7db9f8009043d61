using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using QuilActors.Sandbox;

namespace QuilActors.Cli.Apps;

/// <summary>A Dockerfile that has been rewritten for the machine's Buildah or podman, in a temporary folder.</summary>
sealed class BuildahInput(RewrittenDockerfile rewritten, Version version) : IDisposable
{
    const int BytesMax = 1 << 20;

    static readonly string[] IgnoreFiles = [".containerignore", ".dockerignore"];

    string? _folder;

    public BuildahLog Log { get; } = new(rewritten, version);

    /// <summary>The options of the build that name its files.</summary>
    public List<string> Options { get; } = [];

    /// <summary>Each begins with the number of its line.</summary>
    public IEnumerable<string> Warnings => rewritten.FindBuilt().SelectMany(static stage => stage.Warnings);

    /// <inheritdoc cref="Warnings"/>
    public IEnumerable<string> Faults => rewritten.FindBuilt().SelectMany(static stage => stage.Faults);

    /// <param name="isBuildah">If false, the program is podman or docker, which may be podman too.</param>
    /// <param name="pull">Runs the program with these arguments.</param>
    /// <returns>Null if the program does not use this machine's Buildah, or the file is too large.</returns>
    public static async Task<BuildahInput?> PrepareAsync(
        ImageSource.Build build, string file, string platform, string program, bool isBuildah,
        Func<string[], Task> pull, CancellationToken cancel)
    {
        string[] query = isBuildah ? ["--version"] : ["info", "--format", "{{.Host.BuildahVersion}}"];
        if (!OperatingSystem.IsLinux() || new FileInfo(file).Length > BytesMax
            || VersionIn(await Programs.QueryAsync(program, query, cancel)) is not { } version)
            return null;
        var ownIgnoreFile = IgnoreFiles.Select(ending => file + ending).FirstOrDefault(File.Exists);
        var parsed = Dockerfile.Parse(await File.ReadAllTextAsync(file, cancel));
        var ignoreFile = ownIgnoreFile
            ?? IgnoreFiles.Select(name => Path.Join(build.Context, name)).FirstOrDefault(File.Exists);
        var scope = new RewriteScope(build, version, platform, path => HashOf(build, path), $"{Guid.NewGuid():N}")
        { IgnoresFiles = ignoreFile is not null, MayMatch = new ContextFiles(build.Context, ignoreFile).MayMatch };
        var rewritten = DockerfileRewriter.Rewrite(parsed, scope);
        if (rewritten.DependsOnBases)
        {
            var bases = new Dictionary<BaseImage, StageState>();
            foreach (var image in rewritten.FindBuilt().Select(static one => one.Base).OfType<BaseImage>().Distinct())
                bases[image] = await InspectAsync(program, image, pull, cancel);
            rewritten = DockerfileRewriter.Rewrite(parsed, scope with { Bases = bases });
        }
        var input = new BuildahInput(rewritten, version);
        input.Options.AddRange("-f", rewritten.IsChanged ? input.Write() : file);
        if (ownIgnoreFile is not null)
            input.Options.AddRange("--ignorefile", ownIgnoreFile);
        return input;
    }

    /// <summary>Reads the output of <c>inspect</c>, which is an object from Buildah and an array from podman.</summary>
    public static StageState StateIn(string json)
    {
        var image = JsonNode.Parse(json);
        var settings = image is JsonArray list ? list[0]?["Config"] : image?["Docker"]?["config"];
        var state = new StageState();
        return state with
        {
            Environment = ImmutableDictionary<string, string>.Empty.SetItems(
                from pair in settings?["Env"].Deserialize<string[]>() ?? []
                let parts = pair.Split('=', 2)
                select KeyValuePair.Create(parts[0], parts[^1])),
            WorkingDirectory = state.Resolve($"{settings?["WorkingDir"]}"),
            Shell = settings?["Shell"].Deserialize<string[]>() is [_, ..] shell ? shell : state.Shell,
        };
    }

    public void Dispose()
    {
        if (_folder is not null)
            Directory.Delete(_folder, recursive: true);
    }

    static Version? VersionIn(string[]? lines) => (lines ?? []).SelectMany(static line => line.Split(' ', '-'))
        .Select(static word => Version.TryParse(word, out var version) ? version : null).OfType<Version>()
        .FirstOrDefault();

    static string? HashOf(ImageSource.Build build, string source)
    {
        // A pipe or a device has no length.
        var file = new FileInfo(build.Context + new StageState().Resolve(source));
        if (file is not { Exists: true, LinkTarget: null, Length: > 0 })
            return null;
        using var content = file.OpenRead();
        return ImageCache.KeyOf($"{file.UnixFileMode} {Convert.ToHexString(SHA256.HashData(content))}");
    }

    static async Task<StageState> InspectAsync(
        string program, BaseImage image, Func<string[], Task> pull, CancellationToken cancel)
    {
        string[] inspect = ["inspect", "--type", "image", "--", image.Name];
        if (await Programs.QueryAsync(program, inspect, cancel) is not { } lines)
        {
            await pull(["pull", "--platform", image.Platform, "--", image.Name]);
            lines = await Programs.QueryAsync(program, inspect, cancel) ?? ["{}"];
        }
        return StateIn(string.Concat(lines));
    }

    /// <returns>The path of the Dockerfile.</returns>
    string Write()
    {
        _folder = Directory.CreateTempSubdirectory("quil-dockerfile-").FullName;
        var (documents, dockerfile) = (Path.Join(_folder, "documents"), Path.Join(_folder, "Dockerfile"));
        foreach (var (name, (content, isProgram)) in rewritten.Files)
        {
            var file = new FileInfo(Path.Join(documents, name));
            file.Directory!.Create();
            File.WriteAllText(file.FullName, content);
            if (OperatingSystem.IsLinux())
                file.UnixFileMode = (UnixFileMode)(isProgram ? SymbolicMode.OfProgram : SymbolicMode.OfFile);
        }
        if (rewritten.Files.Count > 0)
            Options.AddRange("--build-context", $"{RewrittenDockerfile.Context}={documents}");
        File.WriteAllText(dockerfile, rewritten.Text);
        return dockerfile;
    }
}

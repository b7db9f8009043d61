using System.Text;
using System.Text.Json.Nodes;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The command line, variables and files of a build. They have only the variables that are meant for its
/// steps, and no secret of the repository.</summary>
/// <param name="url">The app's; null if the node has no port for apps.</param>
sealed class BuildCommand(BuildJob job, string? url)
{
    /// <summary>On the sandbox's loopback interface.</summary>
    public const int ApiPort = 8599;

    public const string OutboundSetting = "quil.builds.outbound";

    /// <summary>Its files are added to the project, unless that has them.</summary>
    const string Additions = "/run/quil/project";

    public const string LoginsFile = "/run/quil/logins.json";

    /// <summary>Begins the .env that a project without one gets.</summary>
    public const string OwnEnvHeader = "# The names of the app's variables, whose values are in the environment.\n";

    const string Prelude = $"""
        if [ ! -d "$0" ]; then
          echo "the source has no folder $0; correct it with quil app source --path, or in the app's settings"
          exit 1
        fi
        for name in .env compose.yaml; do
          [ ! -e {Additions}/$name ] || [ -e "$0/$name" ] || cat {Additions}/$name >"$0/$name"
        done
        cd "$0" && exec "$@"
        """;

    AppSource Source => job.Source;

    public string Cache => Source.CacheOf(job.Build.IsByAdmin);

    public IEnumerable<string> Arguments =>
    [
        "app", "deploy", Source.ComposeFile is { } file ? $"./{file}" : ".", $"--name={Source.App}",
        $"--endpoint=http://127.0.0.1:{ApiPort}", "--timeout=60", .. BuildFlags.Of(Source, job.Build),
    ];

    public static string? ErrorOf(ProcessExit exit, ProcessLimits limits) => exit.IsSuccess ? null : exit.Cause switch
    {
        ExitCause.MemoryLimit => $"it needed more than {limits.MemoryBytes >> 20} MiB of memory, "
            + "or more than was free; raise quil.builds.memory, or free memory on the member",
        ExitCause.DiskLimit => $"it wrote more than {limits.DiskBytes >> 20} MiB, or filled the disk; "
            + "raise quil.builds.disk, or free space on the member",
        ExitCause.Exited => "its log names the cause",
        _ => $"it {exit.Message}",
    };

    /// <param name="spec">As the machine has prepared it.</param>
    public ProcessSpec Complete(ProcessSpec spec)
    {
        var own = new Dictionary<string, string>(spec.Environment)
        {
            [GeneratedVariables.Seed] = Source.Seed,
            [GeneratedVariables.Url] = url ?? "",
            [FlagAdvice.Variable] = $"{FlagAdvice.Of(job.Claim)}",
            [OutboundChoice.OpenVariable] = job.IsOpenByDefault ? "1" : "",
            [GeneratedVariables.HasStored] = job.Variables.IsEmpty ? "" : "1",
            [GeneratedVariables.BuildNames] = "",
            ["REGISTRY_AUTH_FILE"] = LoginsFile,
        };
        var offered = job.Variables.ForSteps
            .UnionBy(GeneratedVariables.OfSource(job.Build.Commit, job.Build.Branch), static one => one.Key)
            .ExceptBy(own.Keys.Append("PATH"), static one => one.Key).ToDictionary();
        own[GeneratedVariables.BuildNames] = string.Join(',', offered.Keys);
        var folder = $"./{(Source.ComposeFile is null ? Source.Path : Path.GetDirectoryName(Source.Path))}";
        return spec with
        {
            Command = [.. AppProcess.Shell(Prelude), folder, .. spec.Command],
            Environment = own.Concat(offered).UnionBy(Source.Variables.Where(one => one.Key != "PATH"), one => one.Key)
                .ToDictionary(),
            Files = spec.Files
                .Concat(Files().ToDictionary(one => one.Path, one => Encoding.UTF8.GetBytes(one.Text))).ToDictionary(),
            Listeners = [ApiPort],
            PreviewOf = Source.Preview?.Parent,
            PrivateOrigins = Source.Preview is null ? null : Source.Previews?.Outbound ?? [],
        };
    }

    IEnumerable<(string Path, string Text)> Files()
    {
        var logins = new JsonObject();
        foreach (var (registry, login) in Source.Logins)
            logins[registry] = new JsonObject { ["auth"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(login)) };
        yield return (LoginsFile, new JsonObject { ["auths"] = logins }.ToJsonString());
        // A name alone takes its value from the environment, so no value can end up in an image.
        if (Source.Variables.Keys.Union(job.Variables.ForSteps.Keys).ToList() is [_, ..] names)
            yield return ($"{Additions}/.env", OwnEnvHeader + string.Concat(names.Select(name => name + '\n')));
        if (job.Compose is { } compose)
            yield return ($"{Additions}/compose.yaml", compose);
    }
}

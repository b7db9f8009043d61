namespace QuilActors.Protocols.Services.Apps;

/// <summary>The command, files and environment of an app's sandboxes.</summary>
static class InstanceSpecs
{
    const string DatabasePath = ProcessSpec.DataPath + "/app.db";

    /// <param name="type">Any process type but that of one-off commands.</param>
    public static IReadOnlyList<string> CommandOf(AppProcess process, string type) => type switch
    {
        AppProcess.WebType when process is { Web: null, Image: { } image }
            => [.. ServiceRules.EntrypointOf(image.Entrypoint), .. image.Cmd],
        AppProcess.WebType => AppProcess.Shell(process.Web!),
        AppProcess.ReleaseType => AppProcess.Shell(process.Release!),
        _ => AppProcess.Shell(process.Workers[type]),
    };

    /// <param name="aws">See <see cref="AppAwsVariables"/>.</param>
    /// <param name="node">The name of the machine that runs it.</param>
    /// <param name="exports">The variables of its services.</param>
    public static ProcessSpec Of(
        DeployedApp app, IReadOnlyList<string> command, IReadOnlyDictionary<string, string> aws, string node,
        Dictionary<string, string>? exports = null, string? url = null)
    {
        var process = app.Manifest.Process!;
        return new([.. process.Archives.Select(archive => archive.Sha256)], command)
        {
            MountPoint = process.Image is null ? ProcessSpec.AppPath : ProcessSpec.ImageRoot,
            WorkingDirectory = process.Image?.WorkingDirectory,
            HomeOf = process.ImageReference is null ? null : process.Image?.User ?? "0",
            HasRemoteClients = process.ImageReference is not null,
            Environment = EnvironmentOf(app, process.Image, exports ?? [], aws, node, url),
            StopSignal = SignalOf(process.Image?.StopSignal),
            Limits = new(app.Manifest.Limits.MemoryBytes) { OwnDiskBytes = app.Manifest.Limits.DiskBytes },
            Outbound = app.Manifest.Outbound,
            IsStrict = process.IsStrict == true,
        };
    }

    /// <summary>Runs the app's own image as under Docker.</summary>
    public static ProcessSpec AsContainer(ProcessSpec spec, ImageConfig image, ContainerGrant? grant) => spec with
    {
        Volume = spec.Volume is { } kept ? kept with { Mounts = [], OnHidden = null } : null,
        Container = ContainerSpec.For(grant) with
        {
            User = image.User,
            Init = InitOf(spec.Command, image),
            Mounts = [.. (spec.Volume?.Mounts ?? [])
                .Select(mount => new ServiceMount(MountKind.Volume, mount.Path) { Source = mount.Folder })],
        },
    };

    /// <summary>Process 1 ignores the signals that it does not handle, so only an init gets that place.</summary>
    static ContainerInit InitOf(IReadOnlyList<string> command, ImageConfig image) => command switch
    {
        [var program, ..] when Path.GetFileName(program) is "init" or "dumb-init" or "tini" or "s6-svscan"
            => ContainerInit.None,
        not ["/bin/sh", "-c", _] when image.StopSignal is not null => ContainerInit.Reaper,
        _ => ContainerInit.SignalsAll,
    };

    public static int SignalOf(string? name) => ServiceRules.SignalOf(name ?? "") ?? ProcessSpec.DefaultStopSignal;

    /// <summary>Signs that an app with a database keeps its data in another file, which no restart preserves.</summary>
    /// <param name="pages">The size of the replicated file. Every table adds a page to the first.</param>
    public static string? DatabaseWarning(AppManifest manifest, IReadOnlyDictionary<string, string> secrets, long pages)
    {
        const string Consequence = "data in any other file is lost when the app restarts";
        foreach (var name in (string[])["DATABASE_PATH", "DATABASE_URL"])
        {
            if ((secrets.GetValueOrDefault(name) ?? manifest.Vars.GetValueOrDefault(name)) is { } value
                && !value.Contains(DatabasePath, StringComparison.Ordinal))
                return $"the app's own {name} does not name {DatabasePath}, and {Consequence}; remove that variable";
        }
        return pages > 1 ? null
            : $"{DatabasePath} has no tables yet, and {Consequence}; check that the app opens DATABASE_PATH";
    }

    /// <summary>Later sources override earlier ones. An image may change conventions, but not where things are.
    /// </summary>
    public static Dictionary<string, string> EnvironmentOf(
        DeployedApp app, ImageConfig? image, Dictionary<string, string> exports,
        IReadOnlyDictionary<string, string> aws, string node, string? url = null)
    {
        var process = app.Manifest.Process!;
        var variables = new Dictionary<string, string> { ["NODE_ENV"] = "production", ["PYTHONUNBUFFERED"] = "1" };
        if (image is not null)
            Add(image.Environment);
        string[] own = [.. exports.Keys, .. process.HasDatabase ? [AddOns.DatabaseVariable] : Array.Empty<string>()];
        Add(LinkRules.VariablesOf(app, own));
        Add(aws);
        variables["ASPNETCORE_URLS"] = $"http://{(process.HasOwnCode ? "127.0.0.1" : "0.0.0.0")}:{process.Port}";
        variables["QUIL_NODE"] = node;
        if (url is not null)
            variables["QUIL_URL"] = url;
        variables["QUIL_VERSION"] = $"{app.Version}";
        Add(app.SourceVariables);
        if (process.HasDatabase)
        {
            variables["DATABASE_PATH"] = DatabasePath;
            variables["DATABASE_URL"] = $"sqlite:///{DatabasePath}";
        }
        Add(process.Defaults);
        Add(exports);
        Add(app.Manifest.Vars);
        Add(app.Secrets);
        if (process.IsJava == true)
            JavaVariables.AddTo(variables, app.Manifest.Limits.MemoryBytes);
        variables["PORT"] = $"{process.Port}";
        return variables;

        void Add(IReadOnlyDictionary<string, string> source)
        {
            foreach (var (name, value) in source)
                variables[name] = value;
        }
    }
}

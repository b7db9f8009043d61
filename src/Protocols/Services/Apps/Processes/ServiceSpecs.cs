using System.Text.Json;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>The commands, files and variables of the services of one version.</summary>
/// <param name="password">Replaces <see cref="AppStack.Password"/>.</param>
/// <param name="node">The name of the member that runs them.</param>
sealed class ServiceSpecs(DeployedApp app, string password, IReadOnlyDictionary<string, string> aws, string node)
{
    /// <summary>In the volume.</summary>
    public const string PasswordFile = ServiceRules.NodeFolder + "/password";

    const int ThreadsMax = 4_096;

    public DeployedApp App => app;

    public string? Url { get; init; }

    public AppStack Stack => app.Manifest.Process!.Stack!;

    public StackNetworks Networks => field ??= new(app.Name, app.Manifest.Process!);

    bool IsStrict => app.Manifest.Process!.IsStrict == true;

    bool SharesVolume => app.Manifest.Process is { HasOwnCode: true, WantsContainer: false };

    /// <summary>The variables that the services give to the app's own processes.</summary>
    public Dictionary<string, string> Exports => Stack.Services.SelectMany(service => service.Exports)
        .DistinctBy(one => one.Key).ToDictionary(one => one.Key, one => Fill(one.Value));

    /// <summary>A service with all that it takes from its app.</summary>
    public StackService Resolve(StackService service) => Networks.Apply(service) with
    {
        Entrypoint = service.Entrypoint?.Select(Fill).ToList(),
        Command = service.Command?.Select(Fill).ToList(),
        Health = service.Health is { Command: { } check } own
            ? own with { Command = [.. check.Select(Fill)] } : service.Health,
        Environment = EnvironmentOf(service),
        MemoryBytes = service.MemoryBytes ?? app.Manifest.Limits.MemoryBytes,
        Processors = IsStrict ? service.Processors : null,
        Threads = IsStrict && service.Threads <= ThreadsMax ? service.Threads : null,
        Restart = service.Restart ?? (IsWeb(service) ? RestartPolicy.Always : RestartPolicy.OnFailure),
    };

    /// <summary>Changes with anything for which a resolved service must restart. It contains secrets.</summary>
    public string FingerprintOf(StackService resolved)
        => JsonSerializer.Serialize(resolved with { Reference = "", Digest = null }, AppJson.Default.StackService)
            + $"{IsStrict} {SharesVolume} {DiskBytes} " + string.Join(' ', app.Manifest.Outbound);

    /// <summary>Compares versions away from their primary, and so without what only that knows.</summary>
    public static string FingerprintOf(
        StackService service, AppManifest manifest, IReadOnlyDictionary<string, string> secrets)
    {
        var app = new DeployedApp { Serial = 0, Version = 0, User = null!, Manifest = manifest, Secrets = secrets };
        var specs = new ServiceSpecs(app, password: "", aws: new Dictionary<string, string>(), node: "");
        return specs.FingerprintOf(specs.Resolve(service));
    }

    public ProcessSpec SpecOf(StackService resolved)
        => new([.. resolved.Archives.Select(archive => archive.Sha256)], ServiceRules.CommandOf(resolved))
        {
            MountPoint = ProcessSpec.ImageRoot,
            IsReadOnly = resolved.IsReadOnly,
            WorkingDirectory = resolved.WorkingDirectory ?? resolved.Image?.WorkingDirectory,
            Environment = resolved.Environment,
            Limits = new(resolved.MemoryBytes!.Value, Threads: ThreadsMax)
            {
                OwnDiskBytes = DiskBytes,
                OwnThreads = resolved.Threads,
                Processors = resolved.Processors,
            },
            Outbound = resolved.IsInternal == true ? [] : app.Manifest.Outbound,
            IsInternal = resolved.IsInternal == true,
            Networks = resolved.Networks,
            IsStrict = IsStrict,
            StopSignal = InstanceSpecs.SignalOf(resolved.StopSignal ?? resolved.Image?.StopSignal),
            Container = ContainerSpec.For(resolved.Grant, resolved) with
            {
                IsService = true,
                User = resolved.User ?? resolved.Image?.User,
                HostName = resolved.HostName ?? resolved.Name,
                ExtraHosts = resolved.ExtraHosts,
                Mounts = ServiceRules.MountsOf(resolved),
                Binds = new(app.Manifest.CreatedAt, Stack.Ignored),
                Files = resolved.Files,
                SharedMemoryBytes = resolved.SharedMemoryBytes ?? ContainerSpec.DefaultSharedMemoryBytes,
                SharesVolume = SharesVolume,
                Init = resolved.IsApp && ServiceRules.CommandOf(resolved) is ["/bin/sh", "-c", _]
                    ? ContainerInit.SignalsAll
                    : resolved.HasInit ? ContainerInit.Reaper : ContainerInit.None,
            },
        };

    long? DiskBytes => app.Manifest.Limits.DiskBytes;

    bool IsWeb(StackService service) => service.Name == Stack.Web?.Service;

    string Fill(string text) => text.Replace(AppStack.Password, password, StringComparison.Ordinal);

    /// <summary>The web service gets all vars, secrets and bindings, and another one those that it names. The key
    /// for bindings changes with each version, and would otherwise restart every service.</summary>
    SortedDictionary<string, string> EnvironmentOf(StackService service)
    {
        if (service.IsApp)
        {
            var own = InstanceSpecs.EnvironmentOf(app, service.Image, Exports, aws, node, Url);
            return new(own, StringComparer.Ordinal);
        }
        var bound = app.Manifest.Bindings.Any(one => Takes(one.Name)) ? aws.ToDictionary() : [];
        var variables = new SortedDictionary<string, string>(StringComparer.Ordinal);
        Add(service.Image!.Environment);
        // A new commit must not restart a service that has none of its code.
        if (IsWeb(service) && service.Reference.StartsWith(StackService.BuiltPrefix, StringComparison.Ordinal))
            Add(app.SourceVariables);
        Add(service.Environment.ToDictionary(one => one.Key, one => Fill(one.Value)));
        Add(bound.Where(one => service.Environment.GetValueOrDefault(one.Key, "") == ""));
        Add(app.Manifest.Vars.Concat(app.Secrets).Where(one => Takes(one.Key)));
        return variables;

        // A service that exports its password must keep it.
        bool Takes(string name)
            => IsWeb(service) || (service.Exports.Count == 0 && service.Environment.ContainsKey(name));

        void Add(IEnumerable<KeyValuePair<string, string>> source)
        {
            foreach (var (name, value) in source)
                variables[name] = value;
        }
    }
}

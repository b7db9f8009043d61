using System.Text.Json.Serialization;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>The result of <c>--dry-run</c>.</summary>
/// <param name="Files">The Compose files that were merged.</param>
/// <param name="Web">Where the app's URL leads.</param>
/// <param name="Tcp">The targets of the ports on which every node listens.</param>
/// <param name="Processes">The commands of an app from source, by type.</param>
/// <param name="Volumes">The folders that those processes keep.</param>
sealed record PlanView(
    string Name, IReadOnlyList<string> Files, bool IsPublic, string? Web, IReadOnlyDictionary<int, string> Tcp,
    IReadOnlyList<string> Outbound, IReadOnlyDictionary<string, string> Processes, IReadOnlyList<string> Volumes,
    IReadOnlyList<ServicePlanView> Services, IReadOnlyList<string> Warnings, IReadOnlyList<string> Notes)
{
    public static PlanView Of(DeployPlan plan, bool showsSecrets)
    {
        var manifest = plan.Project.Manifest;
        var process = manifest.Process!;
        var services = process.Stack?.Services ?? [];
        var mask = new SecretMask(showsSecrets, plan.Compose);
        var commands = new Dictionary<string, string>(process.Workers);
        if (plan.Project.Recipe.IsSite)
            commands[AppProcess.WebType] = "static files";
        else if (process.Web is { } web)
            commands[AppProcess.WebType] = web == ProcessProject.Undecided ? "the image's command" : web;
        if (process.Release is { } release)
            commands[AppProcess.ReleaseType] = release;
        return new(manifest.Name, plan.Compose?.Files ?? [], manifest.Http.IsPublic,
            process is { IsCompose: false, HasWeb: true } ? AppProcess.WebType : process.Stack?.Web?.ToString(),
            (process.Tcp ?? []).ToDictionary(static one => one.Port, static one => $"{one.Target}"),
            manifest.Outbound, commands, process.HasOwnCode ? VolumeRules.PathsOf(process) : [],
            [.. services.Select(service => ServicePlanView.Of(service, plan, mask))], plan.Warnings(),
            [.. plan.AllRemarks(), .. plan.Notes()]);
    }
}

/// <summary>A setting that is absent comes from the image.</summary>
/// <param name="Exports">The names of the variables that it gives the app's own processes.</param>
sealed record ServicePlanView(
    string Name, string Image, IReadOnlyList<string>? Entrypoint, IReadOnlyList<string>? Command,
    IReadOnlyDictionary<string, string> Environment, IReadOnlyList<string> Exports, string? User,
    string? WorkingDirectory, IReadOnlyList<MountPlanView> Mounts, IReadOnlyList<int> Ports,
    IReadOnlyList<string> HostNames, IReadOnlyDictionary<string, string> DependsOn,
    IReadOnlyList<string>? HealthCheck, long MemoryBytes)
{
    public static ServicePlanView Of(StackService service, DeployPlan plan, SecretMask mask)
    {
        var manifest = plan.Project.Manifest;
        var planned = plan.Compose?.Services.First(one => one.Name == service.Name).Mounts ?? [];
        var mounts = ServiceRules.MountsOf(service)
            .Select(mount => MountPlanView.Of(mount, planned.FirstOrDefault(one => one.Mount.Path == mount.Path)))
            .Concat(service.Files.Select(MountPlanView.Of));
        var takesAll = service.IsApp || service.Name == plan.Compose?.Web?.Service;
        var variables = manifest.Vars.Where(one => takesAll || service.Environment.ContainsKey(one.Key))
            .UnionBy(service.Environment, one => one.Key).ToDictionary(one => one.Key, one => mask.Value(one.Value));
        var entrypoint = service.Entrypoint is [.., ProcessProject.Undecided] ? null : service.Entrypoint;
        return new(service.Name, service.Reference, mask.Command(entrypoint), mask.Command(service.Command), variables,
            [.. service.Exports.Keys], service.User, service.WorkingDirectory, [.. mounts],
            [.. service.Ports.Union(service.Image?.Ports ?? [])],
            [.. new[] { service.Name, service.HostName }.OfType<string>().Union(service.Aliases)],
            service.DependsOn.ToDictionary(one => one.Service, one => $"{one.Condition}".ToLowerInvariant()),
            mask.Command(service.Health?.Command), service.MemoryBytes ?? manifest.Limits.MemoryBytes);
    }
}

/// <param name="Type">volume, bind, tmpfs, or file for a secret or a config.</param>
/// <param name="Source">As the Compose file has it.</param>
/// <param name="KeptAt">Its path in the app's volume; absent if it is not kept.</param>
sealed record MountPlanView(
    string Type, string? Source, string Target, bool IsReadOnly, string? KeptAt, int UploadedFiles, long UploadedBytes)
{
    public const string Volume = "volume", Bind = "bind", Tmpfs = "tmpfs", File = "file";

    public static MountPlanView Of(ServiceMount mount, PlannedMount? planned)
        => new(mount.Kind switch { MountKind.Volume => Volume, MountKind.Tmpfs => Tmpfs, _ => Bind }, planned?.Origin,
            mount.Path, mount.IsReadOnly, mount.Source, planned?.Files?.Count ?? 0, planned?.Files?.Bytes ?? 0);

    public static MountPlanView Of(ServiceFile file)
        => new(File, Source: null, file.Path, IsReadOnly: true, KeptAt: null, UploadedFiles: 1, file.Content.Length);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(PlanView))]
sealed partial class PlanJson : JsonSerializerContext;

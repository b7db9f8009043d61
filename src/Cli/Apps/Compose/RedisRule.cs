using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Cli.Apps;

/// <summary>By default, Redis and Valkey acknowledge writes that they have only in memory, and a failover loses those.
/// This switches their log on, where the Compose file leaves that open.</summary>
static class RedisRule
{
    const string DataFolder = "/data";

    static readonly (string Option, string Value)[] Durable = [("--appendonly", "yes"), ("--appendfsync", "always")];

    public static PlannedService Apply(PlannedService service, Field field)
    {
        var settings = service.Settings;
        if (RepositoryOf(settings) is not [.., "redis" or "valkey" or "redis-stack" or "redis-stack-server" or "keydb"])
            return service;
        var command = settings.Command ?? [$"{OfficialName(settings)}-server"];
        var words = string.Join(' ', [.. settings.Entrypoint ?? [], .. command]).ToLowerInvariant().Split(' ', '\n');
        var missing = Array.FindAll(Durable, one => ValueOf(one.Option, words) != one.Value);
        if (words[0] is "redis-cli" or "valkey-cli" or "redis-sentinel" or "valkey-sentinel"
            || words.Contains("--sentinel"))
            return service;
        if (OfficialName(settings) is not null && UnkeptFolder(service, command) is { } folder)
        {
            field.Warn($"a restart or failover loses its data, because {folder} is not in a writable volume");
            return service;
        }
        if (missing is [])
            return service;
        string[] added = [.. missing.SelectMany(static one => new[] { one.Option, one.Value })];
        var isChosen = Array.Exists(missing, one => words.Contains(one.Option))
            || (ValueOf("--save", words) is "" && !words.Contains("--appendonly"));
        if ((isChosen ? "the file chooses otherwise" : Obstacle(service, command)) is { } obstacle)
        {
            field.Warn($"without `{string.Join(' ', added)}`, a failover loses acknowledged writes; "
                + $"that is not added, because {obstacle}");
            return service;
        }
        field.Note($"{service.Name} gets `{string.Join(' ', added)}`, so that a failover loses no write");
        return service with { Settings = settings with { Command = [.. command, .. added] } };
    }

    /// <summary>Keeps the log's folder, even if this version of the image declares no volume.</summary>
    public static ImageConfig WithDataVolume(StackService service, ImageConfig image) => OfficialName(service) is null
        ? image : image with { Volumes = [.. (image.Volumes ?? []).Union([DataFolder])] };

    static string[] RepositoryOf(StackService service)
        => ImageName.TryParse(service.Reference)?.Repository.Split('/') ?? [];

    /// <summary>Mirrors have the official images under the same names.</summary>
    static string? OfficialName(StackService service)
        => RepositoryOf(service) is (["redis" or "valkey"] or [.., "library", "redis"] or [.., "valkey", "valkey"])
            and [.., var name] ? name : null;

    static string? ValueOf(string option, string[] words) => Array.LastIndexOf(words, option) is >= 0 and var at
        ? words.ElementAtOrDefault(at + 1)?.Trim('"', '\'') : null;

    /// <returns>The folder of the server's files; null if that is kept.</returns>
    static string? UnkeptFolder(PlannedService service, IReadOnlyList<string> command)
    {
        var folder = ValueOf("--dir", string.Join(' ', command).Split(' ')) is ['/', ..] named ? named
            : service.Settings.WorkingDirectory ?? DataFolder;
        var mount = service.Mounts.Select(static one => one.Mount).Append(new(MountKind.Volume, DataFolder))
            .Where(one => VolumeFolders.Covers([one.Path], folder)).MaxBy(static one => one.Path.Length);
        return mount is null or { Kind: MountKind.Tmpfs } or { IsReadOnly: true } ? folder : null;
    }

    static string? Obstacle(PlannedService service, IReadOnlyList<string> command)
    {
        if (OfficialName(service.Settings) is null)
            return "this is not the official image";
        var isServer = Path.GetFileName(command[0]) is "redis-server" or "valkey-server";
        var hasOnlyOptions = command.ElementAtOrDefault(isServer ? 1 : 0) is null or ['-', ..];
        var isScript = !isServer && !hasOnlyOptions && Path.GetExtension(command[0]) != ".conf";
        if (isScript || service.Settings.Entrypoint is not null)
            return "a shell or script starts the server";
        if (service.Settings.Environment.ContainsKey("VALKEY_EXTRA_FLAGS"))
            return "VALKEY_EXTRA_FLAGS has its options";
        return service.Mounts.Any(static one => one.Files?.Find(".rdb") is not null)
            ? "the server would then not load the project's dump" : null;
    }
}

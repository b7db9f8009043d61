using System.Text.Json.Nodes;

namespace QuilActors.Sandbox;

/// <summary>What a runner needs to load a program. Not a record, so that printing it cannot reveal secrets.</summary>
sealed class ProgramSource
{
    public const long StartupFuel = 20_000_000_000;

    /// <summary>The prelude without an app, which strips TypeScript's types.</summary>
    public static ProgramSource TypeStripper { get; } = new()
    {
        IsJavaScript = true,
        MemoryBytes = AppLimits.Highest.MemoryBytes,
    };

    public Bytes32 Id { get; init; }

    public string Main { get; init; } = "";

    public bool IsJavaScript { get; init; }

    /// <summary>Whether its calls are tasks.</summary>
    public bool IsCommand { get; init; }

    public bool HasFirstRuntime { get; init; }

    public bool HasReceipts { get; init; }

    public long MemoryBytes { get; init; }

    public long CreatedAt { get; init; }

    /// <summary>For WASI: entries of the form <c>NAME=value</c>.</summary>
    public IReadOnlyList<string> Environment { get; init; } = [];

    /// <summary>For JavaScript: the events that run before the memory image is taken.</summary>
    public IReadOnlyList<GuestMessage> StartupEvents { get; init; } = [];

    /// <summary>Content by path.</summary>
    public Dictionary<string, byte[]> Files { get; init; } = [];

    public static ProgramSource Of(AppProgram program, Dictionary<string, byte[]> files) => new()
    {
        Id = program.Id,
        Main = program.Manifest.Main ?? "",
        IsJavaScript = program.Manifest.IsJavaScript,
        HasFirstRuntime = program.Manifest.HasFirstRuntime,
        HasReceipts = program.Manifest.HasReceipts,
        MemoryBytes = program.Manifest.Limits.MemoryBytes,
        CreatedAt = program.Manifest.CreatedAt,
        Environment = [.. program.Environment.Select(variable => $"{variable.Key}={variable.Value}")],
        StartupEvents = [.. StartupEventsOf(program)],
        Files = files,
    };

    /// <summary>Its clock and seed belong to the version, so that every runner builds the same image.</summary>
    public CallRequest StartupCall(GuestMessage startupEvent = default)
        => new(Id, startupEvent, new(StartupFuel, MemoryBytes, TimeSpan.FromMinutes(2)), Id, CreatedAt, true);

    static IEnumerable<GuestMessage> StartupEventsOf(AppProgram program)
    {
        var manifest = program.Manifest;
        yield return GuestMessage.Of(new()
        {
            ["kind"] = "load",
            ["name"] = manifest.Name,
            ["main"] = manifest.Main,
            ["handler"] = manifest.Function?.Handler,
            ["memoryBytes"] = manifest.Limits.MemoryBytes,
            ["env"] = program.Environment.ToJson(),
            ["bindings"] = manifest.Bindings.ToJson(binding => new JsonObject
            {
                ["name"] = binding.Name,
                ["kind"] = binding.Kind.ToString().ToLowerInvariant(),
                ["target"] = binding.Target,
            }),
        });
        if (manifest.WarmUp is not { } path)
            yield break;
        var url = $"http://{manifest.Name}.localhost{path}";
        yield return GuestMessage.Of(new() { ["kind"] = "warm-up", ["url"] = url });
    }
}

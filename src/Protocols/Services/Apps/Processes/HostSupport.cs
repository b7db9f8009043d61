using System.Text.Json;
using System.Text.Json.Serialization;
using QuilActors.Protocols.Services.Alerts;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Services.Apps;

/// <summary>What a host says that it can run. Placement does not rely on it: a host declines what it cannot run.
/// </summary>
/// <param name="Level">The highest chain level that its program supports.</param>
sealed record HostSupport(int Level, ProcessSupport Processes, StackSupport Stacks)
{
    public const string Service = "app-host-support", ReportAction = nameof(Report);

    const string Prefix = HostRows.Prefix + "support/";
    const int BytesMax = 64 << 10, RuntimesMax = 16, NameCharsMax = 64;

    /// <summary>The call that a host makes after each connect, and after a change.</summary>
    public static Call Report(HostSupport support)
        => new Call(Service, ReportAction, Call.Root, "", HostSupportJson.Default.Encode(support)).Idempotent();

    /// <param name="input">Of a <see cref="Report"/>, as the host has sent it.</param>
    public static Answer Store(TableTransaction tx, Bytes32 host, ReadOnlySpan<byte> input)
    {
        var support = input.Length <= BytesMax ? Decode(input) : null;
        var bytes = support?.IsWellFormed() == true ? HostSupportJson.Default.Encode(support.Sanitized()) : null;
        if (bytes is not { Length: <= BytesMax })
            throw Input.Wrong("a host's report of its runtimes", $"well formed, and at most {BytesMax >> 10} KiB");
        if (!bytes.AsSpan().SequenceEqual(tx.Rows[Prefix + host]))
            tx.PutBytes(Prefix + host, bytes);
        return Answer.Of([]);
    }

    /// <returns>Null if the host has not reported yet.</returns>
    public static HostSupport? Find(TableTransaction tx, Bytes32 host)
        => tx.Rows[Prefix + host] is { } bytes ? Decode(bytes) : null;

    public static void Remove(TableTransaction tx, Bytes32 host) => tx.Remove(Prefix + host);

    /// <returns>Why the host cannot run a version, with the remedy; null if it can.</returns>
    public string? ProblemWith(AppProcess process) => RuntimeMatch.Problem(process, Processes)
        ?? (!process.HasVolumes || Stacks.Suits(process) ? null
            : $"it cannot {(Stacks.HasVolumes ? "run stacks" : "mount volumes")}; `quil doctor` there says why");

    static HostSupport? Decode(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, HostSupportJson.Default.HostSupport);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    static string? LineOf(string? text) => text is null ? null : NetworkEvent.LineOf(text);

    bool IsWellFormed() => Input.IsName(Processes.Platform, NameCharsMax, "-")
        && Processes.Runtimes.Count <= RuntimesMax
        && Processes.Runtimes.All(static one => one is not null && !one.Packages.Contains(null));

    /// <summary>Operators see these texts.</summary>
    HostSupport Sanitized()
    {
        var processes = Processes with
        {
            Problem = LineOf(Processes.Problem),
            ContainerProblem = LineOf(Processes.ContainerProblem),
            Runtimes = [.. Processes.Runtimes.Select(static one => one with { Version = LineOf(one.Version)! })],
        };
        return this with { Processes = processes };
    }
}

/// <summary>Property names are a stored format: add some, rename none.</summary>
[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true,
    GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(HostSupport))]
sealed partial class HostSupportJson : JsonSerializerContext;

using System.Text.Json;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Protocols.Services.Hosts;

/// <summary>Reads what a host answers to a member. The host may be hostile, so each answer is rebuilt from the fields
/// that members use: no nulls in lists, no control characters, and bounded texts, counts and numbers.</summary>
static class HostAnswers
{
    public const int WarningsMax = 4, TextCharsMax = 600;

    const int FoldersMax = 64, VersionCharsMax = 64;

    /// <summary>Sums of such sizes cannot overflow, and such a time in milliseconds is a valid date.</summary>
    const long BytesMax = 1L << 50, TimeMax = 1L << 42;

    public static string Version(string text) => Text(text, VersionCharsMax);

    public static long Bytes(long count) => Math.Clamp(count, 0, BytesMax);

    /// <summary>Only members store histories, so a host says nothing of the room for them.</summary>
    /// <returns>Null if it is malformed.</returns>
    public static MemberReport? ReadReport(byte[] message) => AppPeerMessage.Decode(message)?.Report is not { } report
        ? null : new(null, 0, [], [.. report.Warnings.OfType<string>().Take(WarningsMax).Select(one => Text(one))])
        {
            WrongBytes = report.WrongBytes is { } wrong ? new(Bytes(wrong.Count), Text(wrong.Last)) : null,
        };

    /// <returns>Null if it is malformed.</returns>
    public static InstanceResponse? ReadResponse(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize(json, ProcessJson.Default.InstanceResponse) is { } response
                ? Rebuild(response) : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    static InstanceResponse Rebuild(InstanceResponse response) => new()
    {
        Data = response.Data,
        IsFull = response.IsFull,
        IsStarting = response.IsStarting,
        Usage = Rebuild(response.Usage),
        Services = response.Services?.Where(static one => one is { Name: not null } && Enum.IsDefined(one.State))
            .Take(ProcessRules.InstancesPerAppMax).Select(Rebuild).ToList(),
        Written = response.Written?.Where(static one => one is { Path: ['/', ..], Example: not null }).Take(FoldersMax)
            .Select(static one => new WrittenFolder(Text(one.Path), Text(one.Example), Optional(one.Service))).ToList(),
        Exit = response.Exit is not { } exit ? null : new(
            Enum.IsDefined(exit.Cause) ? exit.Cause : ExitCause.SandboxLost,
            exit.Code is >= 0 and <= byte.MaxValue ? exit.Code : 1, Optional(exit.Message) ?? "ended"),
    };

    static ServiceStatus Rebuild(ServiceStatus service) => new(Text(service.Name), service.State)
    {
        Restarts = Math.Max(0, service.Restarts),
        IsDisabled = service.IsDisabled,
        Error = Optional(service.Error),
        StartedAt = Math.Clamp(service.StartedAt, 0, TimeMax),
        Usage = Rebuild(service.Usage),
    };

    static SandboxUsage? Rebuild(SandboxUsage? usage) => usage is null ? null : new(
        Bytes(usage.MemoryBytes), Bytes(usage.DiskBytes), Math.Max(0, usage.Threads),
        new(Bytes(usage.ProcessorTime.Ticks)));

    public static string? Optional(string? text) => text is null ? null : Text(text);

    static string Text(string text, int charsMax = TextCharsMax)
    {
        var shown = AppLogEntry.Escape(text[..Math.Min(text.Length, charsMax + 1)]);
        return shown.Length <= charsMax ? shown
            : shown[..(char.IsHighSurrogate(shown[charsMax - 1]) ? charsMax - 1 : charsMax)] + "...";
    }
}

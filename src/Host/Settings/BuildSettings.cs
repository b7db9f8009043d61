using QuilActors.Hocon;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Host.Settings;

/// <summary><c>quil.builds</c>.</summary>
sealed record BuildSettings(
    bool IsEnabled, long MemoryBytes, long DiskBytes, long CacheBytes, TimeSpan Time,
    IReadOnlyList<OutboundOrigin> Outbound, string? Buildah, OutboundOrigin? Mirror)
{
    public const long MemoryBytesMin = 256 << 20;

    public static BuildSettings Read(HoconReader c, SettingsProblems problems)
    {
        var text = c.TextOrNull("registry-mirror");
        var mirror = text is null ? null : OutboundOrigin.Parse(text);
        if (text is not null && mirror is not { Scheme: "http" or "https" })
            problems.Add($"{c.FullPath}.registry-mirror", "must be an origin such as https://mirror.example");
        var settings = new BuildSettings(
            c.Bool("enabled"), c.Bytes("memory", atLeast: MemoryBytesMin), c.Bytes("disk", atLeast: 16 << 20),
            c.Bytes("cache"), c.Duration("time", atLeast: TimeSpan.FromSeconds(10), atMost: TimeSpan.FromHours(6)),
            AppsReader.Outbound(c, problems), c.PathOrNull("buildah"), mirror);
        c.Done();
        return settings;
    }
}

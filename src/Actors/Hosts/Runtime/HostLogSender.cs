using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Services.Hosts;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/host/_logs: sends the apps' lines and usage to a member, which stores them. It runs only while the
/// host has apps. No app ever waits for it.</summary>
sealed class HostLogSender : ReceiveActor, IWithTimers
{
    public const string Name = "_logs";

    /// <summary>For each app. Calls share the stream, and wait behind it.</summary>
    const int BatchBytes = 128 << 10;

    static readonly TimeSpan LogInterval = TimeSpan.FromMilliseconds(250), SampleInterval = TimeSpan.FromSeconds(15);

    HostLogSender(HostRuntime host)
    {
        var sampler = new UsageSampler(host.Apps);
        Receive<SendLines>(_ => Flush(host));
        Receive<SendSamples>(_ =>
        {
            HostSample[] samples =
            [
                .. sampler.Take().Select(static one
                    => new HostSample(one.App.Name, one.App.Serial, (long)one.Processor.TotalMicroseconds, one.Memory)),
            ];
            if (samples is not [])
                host.Members.Choose(prefersLeader: false)?.Client.TrySend(samples);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(HostRuntime host) => NodeProps.Of(() => new HostLogSender(host));

    /// <summary>The apps take turns until the connection has a backlog.</summary>
    static void Flush(HostRuntime host)
    {
        var logs = host.Scope.Logs;
        while (logs.HasUnstored && host.Members.Choose(prefersLeader: false) is { Client: var member })
        {
            foreach (var lines in logs.Unstored(BatchBytes))
            {
                if (host.Apps.Find(lines.App) is not { Name: var app })
                    logs.Remove(lines.App);
                else if (member.TryLog(LinesOf(app, lines)))
                    logs.MarkStored(lines);
                else
                    return;
            }
        }
    }

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer(nameof(SendLines), new SendLines(), LogInterval);
        Timers.StartPeriodicTimer(nameof(SendSamples), new SendSamples(), SampleInterval);
    }

    static HostLogLine[] LinesOf(string app, UnstoredLines lines)
        => [.. lines.Entries.Select(one => new HostLogLine(app, lines.App, one.Version, one.Text))];

    sealed record SendLines;

    sealed record SendSamples;
}

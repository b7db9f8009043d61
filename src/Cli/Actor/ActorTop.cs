using System.Diagnostics;
using System.Text.Json.Serialization;

namespace QuilActors.Cli.Actor;

/// <summary><c>quil actor top</c>: ranks actors by their activity between two samples.</summary>
static class ActorTop
{
    public static Command Build(CliContext context)
    {
        var every = DurationOption.In(
            DurationOption.Second, "--every", "seconds between samples, 0.1 to 60", 0.1, 60.0, 1.0);
        var top = NumberOption.Of("--top", "number of actors to show", 1, 1000, 20);
        var once = new Option<bool>("--once")
        { Description = "print one sample and exit; implied when a table is not printed to a terminal" };
        return Verb.Ask(context, "top", "Watch the busiest actors", async (parsed, admin, print, cancel) =>
        {
            using var tick = new PeriodicTimer(TimeSpan.FromSeconds(parsed.GetValue(every)));
            var live = !parsed.GetValue(once) && print.IsTable && !Console.IsOutputRedirected
                && context.Output == Console.Out;
            var before = await ActorSample.TakeAsync(admin, cancel);
            do
            {
                await tick.WaitForNextTickAsync(cancel);
                var now = await ActorSample.TakeAsync(admin, cancel);
                if (live)
                    await context.Output.WriteAsync("\u001b[H\u001b[2J", cancel);
                print.List(
                    Rates(before, now).Take(parsed.GetValue(top)).ToList(), ActorRateJson.Default.ActorRate, Columns);
                before = now;
            }
            while (live || (print.Format == OutputFormat.Jsonl && !parsed.GetValue(once)));
        }, every, top, once);
    }

    static IEnumerable<ActorRate> Rates(ActorSample before, ActorSample now)
    {
        var seconds = (now.At - before.At).TotalSeconds;
        var known = before.Actors.ToDictionary(a => a.Path, StringComparer.Ordinal);
        return now.Actors.Select(actor =>
        {
            var was = known.GetValueOrDefault(actor.Path);
            // A new incarnation counts from zero.
            var handled = was is null || was.Processed > actor.Processed ? 0 : actor.Processed - was.Processed;
            var cpu = (actor.Times?.CpuSeconds ?? 0) - (was?.Times?.CpuSeconds ?? 0);
            return new ActorRate(actor.Path, actor.Type, Math.Round(handled / seconds, 1),
                Math.Round(Math.Max(0, cpu) / seconds * 100, 1), actor.Mailbox, actor.Times?.HandlingP50Microseconds,
                actor.Times?.HandlingP99Microseconds, actor.Times?.WaitingP99Microseconds);
        }).OrderByDescending(rate => rate.MessagesPerSecond).ThenBy(rate => rate.Path, StringComparer.Ordinal);
    }

    static Column<ActorRate>[] Columns =>
    [
        new("PATH", a => a.Path), new("TYPE", a => a.Type), Number("MSG/S", a => a.MessagesPerSecond),
        Number("BUSY %", a => a.CpuPercent),
        new("MAILBOX", a => a.Mailbox.ToString(CultureInfo.InvariantCulture), Right: true),
        Number("P50 US", a => a.HandlingP50Microseconds), Number("P99 US", a => a.HandlingP99Microseconds),
        Number("WAIT P99 US", a => a.WaitingP99Microseconds),
    ];

    static Column<ActorRate> Number(string title, Func<ActorRate, double?> value)
        => new(title, rate => value(rate)?.ToString("0.0", CultureInfo.InvariantCulture) ?? "", Right: true);

    sealed record ActorSample(TimeSpan At, IReadOnlyList<ActorView> Actors)
    {
        public static async Task<ActorSample> TakeAsync(AdminClient admin, CancellationToken cancel)
        {
            var actors = await ActorList.FetchAsync(admin, "/user", "tree", null, int.MaxValue, cancel);
            return new ActorSample(Stopwatch.GetElapsedTime(0), actors);
        }
    }
}

/// <summary>A line of <c>quil actor top -o jsonl</c>.</summary>
/// <param name="MessagesPerSecond">Messages handled per second between the two samples.</param>
/// <param name="CpuPercent">Percent of the elapsed time that was spent in handlers, extrapolated from one message in
/// 64. The timings are null until a message has been sampled.</param>
sealed record ActorRate(
    string Path, string Type, double MessagesPerSecond, double CpuPercent, int Mailbox,
    double? HandlingP50Microseconds, double? HandlingP99Microseconds, double? WaitingP99Microseconds);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ActorRate))]
sealed partial class ActorRateJson : JsonSerializerContext;

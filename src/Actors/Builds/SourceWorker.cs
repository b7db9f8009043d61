using Akka.Event;
using QuilActors.Actors.Services;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Services;

namespace QuilActors.Actors.Builds;

/// <summary>A worker that is idle until an app has a source, so a network without builds does no work for them.
/// </summary>
abstract class SourceWorker : StepWorker
{
    protected static readonly TimeSpan RetryAfter = TimeSpan.FromSeconds(2);

    readonly string _subject;

    /// <param name="subject">What a step is, for the log.</param>
    protected SourceWorker(BuildPorts ports, string subject)
        : base(RetryAfter)
    {
        (Ports, _subject) = (ports, subject);
        Context.System.EventStream.Subscribe<SourcesFound>(Self);
        Receive<SourcesFound>(_ => Schedule(TimeSpan.Zero));
    }

    protected BuildPorts Ports { get; }

    protected override bool IsNeeded => Ports.Apps.HasSources;

    protected override void OnFailure(Exception fault)
    {
        // The health checks report a table that does not answer.
        if (fault is not Refusal)
            Context.GetLogger().Warning("{0} was interrupted: {1}", _subject, fault.Message);
    }
}

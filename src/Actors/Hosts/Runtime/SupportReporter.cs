using Akka.Actor;
using Akka.Event;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Hosts;

/// <summary>/user/host/_support: tells the table what this host can run, which deploys and upgrades check. The table
/// stores only a change.</summary>
sealed class SupportReporter : StepWorker
{
    public const string Name = "_support";

    /// <summary>A trial that fails starts processes each time.</summary>
    static readonly TimeSpan Interval = TimeSpan.FromMinutes(5), RetryAfter = TimeSpan.FromSeconds(15);

    readonly HostScope _scope;

    SupportReporter(HostScope scope) : base(RetryAfter) => _scope = scope;

    public static Props Props(HostScope scope) => NodeProps.Of(() => new SupportReporter(scope));

    protected override async Task<StepOutcome> StepAsync()
    {
        var (ports, cancel) = (_scope.Ports, Background.Stopping);
        var support = new HostSupport(ChainLevel.Highest, await ports.Processes!.Value.Sandbox.SupportAsync(cancel),
            await ports.FindStackSupportAsync(cancel));
        (await _scope.AskTableAsync(HostSupport.Report(support))).Open();
        return new(Interval);
    }

    protected override void OnFailure(Exception fault)
    {
        if (fault is not (OperationCanceledException or Refusal { Code: Refusal.Unavailable }))
            Context.GetLogger().Warning("the members were not told what this host can run: {0}", fault.Message);
    }
}

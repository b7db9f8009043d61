using Akka.Actor;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Net;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Hosts;

/// <inheritdoc cref="IMemberRequests"/>
sealed class MemberRequests(HostRuntime host, OwnReport own) : IMemberRequests
{
    /// <summary>A member may hear of a change first, and has then sent a hint.</summary>
    static readonly TimeSpan CatchUpMax = TimeSpan.FromSeconds(2), CatchUpPoll = TimeSpan.FromMilliseconds(20);

    public void OnHint(long? revision) => host.Supervisor.Tell(new HostSupervisor.Hint(revision), ActorRefs.NoSender);

    public ServerUsage? MeasureUsage() => host.Settings.MeasureUsage();

    public async Task<AppPeerMessage?> ServeAsync(AppPeerMessage request)
    {
        if (request.GetReport)
            return new() { Report = Report() };
        if (request.Actor is not { Class: ToAppChild.Processes } to)
            return null;
        for (var waited = TimeSpan.Zero; !IsCurrent(to); waited += CatchUpPoll)
        {
            if (waited >= CatchUpMax)
                return null;
            await host.Scope.System.Delay(CatchUpPoll);
        }
        var message = new ToAppChild(to.App, to.Serial, to.Class, new PeerRequest(default, request.Payload));
        return await host.Supervisor.TryAsk(message, NetLimits.ResponseDeadline) is PeerResponse response
            ? new() { Payload = response.Payload } : null;
    }

    /// <summary>The plan shows the members which instances fail, but not which services.</summary>
    MemberReport Report()
    {
        var warnings = host.Apps.FailedServices.Select(static one => one.Problem).Concat(own.Warnings);
        if (host.Ports.Databases?.IsAtReserve == true
            || (host.Ports.Processes is { IsValueCreated: true } processes && processes.Value.IsDiskFull()))
            warnings = warnings.Prepend("the disk is full, so free some space; `quil host ls` shows how much is left");
        return own.Build() with { Warnings = [.. warnings.Take(OwnReport.WarningsMax)] };
    }

    bool IsCurrent(ActorClassAddress to) => host.Scope.Assignment?.Apps.Revision >= to.Revision;
}

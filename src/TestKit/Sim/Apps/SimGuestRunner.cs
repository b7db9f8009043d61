using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Runs C# handlers in virtual time. Of the limits, it enforces only the time.</summary>
sealed class SimGuestRunner(SimApps apps, SimNode node, ActorSystem system) : IGuestRunner
{
    public async Task<GuestResult> RunAsync(GuestCall call, IGuestHost host)
    {
        if (!apps.Handlers.TryGetValue(call.Program.Manifest.Name, out var handler))
            return new(CallOutcome.Unavailable, "the simulation has no handler for this app");
        using var deadline = new CancellationTokenSource();
        var (ended, timer) = (new TaskCompletionSource<GuestResult>(), new Cancelable(system.Scheduler));
        var guest = new SimGuest(node, call, host, deadline.Token);
        system.Scheduler.Advanced.ScheduleOnce(call.Limits.Time, () => system.Later(TimeOut), timer);
        _ = HandleAsync(handler, guest, ended);
        var result = await ended.Task;
        timer.Cancel();
        return result with { Log = string.Concat(guest.Log.Select(line => line + '\n')) };

        void TimeOut()
        {
            if (!ended.Task.IsCompleted)
                deadline.Cancel();
            ended.TrySetResult(new(CallOutcome.TimedOut));
        }
    }

    public async Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
    {
        if (apps.LoadTime > TimeSpan.Zero)
            await system.Delay(apps.LoadTime);
        return new LoadedProgram(default, program.Id, null);
    }

    public Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
        => throw new Refusal(IGuestRunner.InvalidCode, $"{path}: a simulation does not run TypeScript");

    static GuestResult ResultOf(Exception fault) => fault switch
    {
        SimTrapException trap => new(trap.Outcome, trap.Message),
        OperationCanceledException => new(CallOutcome.TimedOut),
        _ => new(CallOutcome.Exception, $"{NameOf(fault)}: {fault.Message}")
        {
            Output = GuestMessage.Of(
                new() { ["error"] = new JsonObject { ["name"] = NameOf(fault), ["message"] = fault.Message } }),
        },
    };

    static string NameOf(Exception fault) => (fault as Refusal)?.Code ?? fault.GetType().Name;

    async Task HandleAsync(SimHandler handler, SimGuest guest, TaskCompletionSource<GuestResult> ended)
    {
        await system.Delay(apps.CallTime);
        try
        {
            ended.TrySetResult(new(CallOutcome.Ok) { Output = await handler(guest) });
        }
        catch (Exception fault)
        {
            ended.TrySetResult(ResultOf(fault));
        }
    }
}

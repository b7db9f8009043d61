using Akka.Actor;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Runs the calls of Lambda functions on warm processes, and leaves all other guests to the Wasm runner. Only
/// a cold start involves an actor.</summary>
/// <param name="os">/user/os.</param>
sealed class FunctionRunner(ActorSystem system, IActorRef os, Account account, AppPorts ports) : IGuestRunner
{
    const int StartAttempts = 50;

    static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    readonly FunctionPool _pool = new(ports.Slots);

    public Task<GuestResult> RunAsync(GuestCall call, IGuestHost host)
        => call.Function is not { } function ? ports.Runner.RunAsync(call, host)
            : new FunctionEvents(account, call, sent => InvokeAsync(function, sent, call.Limits.Time)).DeliverAsync();

    public Task<LoadedProgram> LoadAsync(
        AppProgram program, IReadOnlyDictionary<string, byte[]>? files, CancellationToken cancel)
        => ports.Runner.LoadAsync(program, files, cancel);

    public Task<string> StripTypesAsync(string path, string source, CancellationToken cancel)
        => ports.Runner.StripTypesAsync(path, source, cancel);

    async Task<GuestResult> InvokeAsync(FunctionCall call, ReadOnlyMemory<byte> payload, TimeSpan limit)
    {
        while (_pool.Take(call) is { } warm)
        {
            if (await UseAsync(warm, call, payload, limit) is { } result)
                return result;
        }
        var (cold, failure) = await StartAsync(call);
        return failure ?? await UseAsync(cold!, call, payload, limit)
            ?? FunctionResults.OfExit(await cold!.Process.Exited);
    }

    /// <returns>Null if the instance ended without taking the event.</returns>
    async Task<GuestResult?> UseAsync(
        WarmInstance instance, FunctionCall call, ReadOnlyMemory<byte> payload, TimeSpan limit)
    {
        var result = await instance.Process.InvokeAsync(call, payload, limit);
        if (result is not null && !instance.Process.Exited.IsCompleted)
            _pool.Return(instance, system.Scheduler.MonotonicClock);
        return result;
    }

    async Task<(WarmInstance? Instance, GuestResult? Failure)> StartAsync(FunctionCall call)
    {
        switch (await AskSupervisorAsync(call))
        {
            case WarmInstance instance:
                var failure = await instance.Process.InitializeAsync();
                if (failure is not null)
                    instance.Stop();
                return (instance, failure);
            case FunctionNotStarted { Code: Refusal.Denied } role:
                return (null, FunctionResults.Failure(CallOutcome.Exception, "AccessDeniedException", role.Reason));
            case FunctionNotStarted refused:
                return (null, new(CallOutcome.Unavailable, refused.Reason));
            default:
                return (null, new(CallOutcome.Unavailable, "this node has not started the function yet; try again"));
        }
    }

    /// <summary>A new function can be invoked before this node has started its supervisor.</summary>
    async Task<object> AskSupervisorAsync(FunctionCall call)
    {
        var start = new ToAppChild(
            call.App.Name, call.App.Serial, ToAppChild.Functions, new StartFunction(call, _pool));
        for (var attempt = 1; ; attempt++)
        {
            var answer = await os.Ask<object>(start, 2 * StartFunction.TimeMax);
            if (answer is not NotRunning || attempt == StartAttempts)
                return answer;
            await system.Delay(RetryDelay);
        }
    }
}

using Akka.Actor;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>Sends a host call to its actor class or to the other bindings. Thread-safe.</summary>
sealed class HostCallRouter(IActorRef os, IAppBindings bindings, Account account)
{
    public string ArnOf(DeployedApp app) => AppNames.Arn(account, app.Manifest.FunctionName);

    public Task<GuestMessage> RouteAsync(HostCall call, CancellationToken cancel)
        => call.Op.StartsWith("actor.", StringComparison.Ordinal) ? AskActorAsync(call)
            : bindings.CallAsync(call, cancel);

    async Task<GuestMessage> AskActorAsync(HostCall call)
    {
        var className = call.Binding(BindingKind.Actor).Target;
        var message = new ToAppChild(call.App.Name, call.App.Serial, className, new ActorHostCall(call));
        return await os.Ask<object>(message, call.TimeLeft + TimeSpan.FromSeconds(1)) is HostCallAnswered answered
            ? answered.Response
            : throw new Refusal(Refusal.Unavailable,
                $"the actor class {className} is starting, or the live version of the app has no binding for it");
    }
}

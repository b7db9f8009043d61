using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.Actors.Apps;

/// <summary>A worker that runs an app's code. It follows <see cref="AppChanged"/>, and is idle while the app is
/// disabled.</summary>
abstract class AppWorker : SignalWorker
{
    protected AppWorker(AppScope scope, DeployedApp app, string signal, int concurrency)
        : base(scope, signal, concurrency)
    {
        App = app;
        Receive<AppChanged>(changed =>
        {
            App = changed.App;
            Resume();
        });
    }

    protected DeployedApp App { get; private set; }

    protected override bool IsEnabled => !App.IsDisabled;

    /// <exception cref="Refusal">The version is gone, or the table is unavailable.</exception>
    protected async Task<DeployedApp> GetVersionAsync(DeployedApp live, int version)
    {
        var app = version == live.Version ? live
            : AppCalls.ReadApp(await Scope.AskTableAsync(AppCalls.Get(live.Name, version)));
        return app.Serial == live.Serial ? app : throw new Refusal(MessageReceiver.Outdated, "the app was removed");
    }
}

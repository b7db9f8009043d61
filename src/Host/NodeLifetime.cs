using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Plugins;

namespace QuilActors.Host;

/// <summary>Actors and HTTP servers of a node as hosted services: the servers start last and stop first.</summary>
static class NodeLifetime
{
    static readonly TimeSpan EndMax = TimeSpan.FromSeconds(30);

    static readonly Config Ending = ConfigurationFactory.ParseString(
        $"akka.coordinated-shutdown.phases.actor-system-terminate.timeout = {EndMax.TotalSeconds:0}s");

    /// <param name="stores">The journal and snapshot stores.</param>
    /// <param name="settings">The actor system's configuration.</param>
    /// <param name="start">Starts the actors.</param>
    /// <param name="serve">Starts the servers.</param>
    public static IHost Build(
        EventStoresSetup stores, Config settings, Action<ActorSystem> start,
        Func<CancellationToken, Task<GatewayServer>> serve)
    {
        // The default content root is the working directory, which the node's user may be unable to read.
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(
            new() { ContentRootPath = AppContext.BaseDirectory });
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = 2 * EndMax);
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        builder.Services.AddAkka("quil", akka =>
        {
            akka.AddHocon(NodeSystem.SettingsOf(stores, settings.WithFallback(Ending)), HoconAddMode.Prepend);
            foreach (var setup in NodeSystem.SetupsOf(stores))
                akka.AddSetup(setup);
            akka.WithActors((system, _) => start(system));
        });
        builder.Services.AddHostedService(_ => new Servers(serve));
        var host = builder.Build();
        // A host that could not make its services fails to stop too, which would hide the reason.
        _ = host.Services.GetServices<IHostedService>();
        return host;
    }

    /// <summary>Leaves signal handling to the command line, since a process may run several nodes.</summary>
    sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }

    sealed class Servers(Func<CancellationToken, Task<GatewayServer>> serve) : IHostedService
    {
        GatewayServer? _running;

        public async Task StartAsync(CancellationToken cancellationToken) => _running = await serve(cancellationToken);

        public async Task StopAsync(CancellationToken cancellationToken)
        {
            if (_running is not null)
                await _running.DisposeAsync();
        }
    }
}

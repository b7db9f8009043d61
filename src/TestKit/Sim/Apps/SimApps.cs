using System.Text.Json.Nodes;
using Akka.Actor;
using QuilActors.Actors;
using QuilActors.Actors.Apps;
using QuilActors.Actors.Ports;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Services.Apps;

namespace QuilActors.TestKit.Sim.Apps;

/// <summary>Stands in for an app's code. It gets each event and returns the output. An exception fails the call, as it
/// does in JavaScript.</summary>
delegate Task<GuestMessage> SimHandler(SimGuest guest);

/// <summary>The code of a simulated network's apps, as C# handlers. Everything else is the production code.</summary>
sealed class SimApps
{
    /// <summary>By the name of the app.</summary>
    public Dictionary<string, SimHandler> Handlers { get; } = [];

    public SimCommand Command { get; set; } = static (_, task) => SimTaskRunner.Echo(task);

    /// <summary>The virtual time that a task takes.</summary>
    public TimeSpan TaskTime { get; set; } = TimeSpan.FromSeconds(1);

    public SimProcesses Processes { get; } = new();

    /// <summary>The database files on all nodes.</summary>
    public Dictionary<string, SimPages> DatabaseFolders { get; } = [];

    public SimVolumes Volumes { get; } = new();

    /// <summary>Starts the processes of Lambda functions on all nodes; null for none.</summary>
    public IFunctionHost? Functions { get; init; }

    public SlotLimits Slots { get; init; } = new();

    /// <summary>The virtual time before a handler starts.</summary>
    public TimeSpan CallTime { get; init; } = TimeSpan.FromMilliseconds(2);

    /// <summary>The virtual time that <see cref="IGuestRunner.LoadAsync"/> takes.</summary>
    public TimeSpan LoadTime { get; set; }

    /// <summary>Sends an <c>invoke</c> event through a node's /user/os. Null if it does not know the app.</summary>
    public static async Task<AppCallResult?> InvokeAsync(IActorRef os, string name, JsonNode? payload)
        => await Asking.Ask<object>(os, new GetAppScope(), Deadlines.Files) is AppScope scope
            && scope.Ports.Directory.Find(name) is { } app
            ? await scope.Calls.InvokeAsync(new(app, SimGuest.MessageOf(new() { ["kind"] = "invoke" }, payload)))
            : null;

    public SimPages DatabaseOf(SimInstance process)
        => process.Spec.Volume?.Volume is SimVolumeFile file ? file.Content : DatabaseFolders[process.Spec.DataFolder!];

    /// <param name="context">The process that is starting.</param>
    /// <param name="os">Gives its /user/os, once that exists.</param>
    public AppPorts PortsOf(SimNodeContext context, Func<IActorRef> os)
    {
        var objects = new SimAppObjects(os);
        return new(new SimGuestRunner(this, context.Node, context.System), new SimBindings(os, objects), objects)
        {
            Slots = Slots,
            Tasks = new(new SimTaskRunner(this, context.Node, context.System)),
            Functions = Functions is null ? null : new(Functions),
            Databases = DatabasesOf(context),
            Processes = new(Processes.PortsOf(context, os)),
            ServeHostTunnelAsync = (host, _, stream, cancel) => SimHostProxy.ServeTunnelAsync(
                stream, (use, request) => Processes.RelayAsync(context.Node, use, request, host), cancel),
        };
    }

    public DatabasePorts DatabasesOf(SimNodeContext context)
        => new(new SimDatabaseFiles(DatabaseFolders, context.Node, context.System))
        {
            Volumes = new(Volumes.Of(context.Node, context.System)),
            DeletesVolumesAtStop = true,
            HistoryDisk = () => Volumes.HistoryDisks.GetValueOrDefault(context.Node),
            SpareBytes = use => Volumes.FullDisks.Contains(context.Node)
                || (use == DiskUse.NewData && context.Node.Blobs.IsAtReserve) ? 0
                : Volumes.SpareBytes.GetValueOrDefault(context.Node, long.MaxValue),
        };
}

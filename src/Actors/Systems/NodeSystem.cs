using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Event;
using QuilActors.Actors.Inspection;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Systems;

/// <summary>Creates a node's actor system, for both production and simulation.</summary>
static class NodeSystem
{
    /// <summary>The dispatcher with dedicated threads for long computations.</summary>
    public const string ProverDispatcher = "quil.dispatchers.prover";

    /// <summary>The dispatcher with one thread per actor.</summary>
    public const string PinnedDispatcher = "quil.dispatchers.pinned";

    /// <summary>The configuration of both dispatchers.</summary>
    internal const string Dispatchers = """
        quil.dispatchers {
          # Long computations: threads of their own.
          prover {
            type = ForkJoinDispatcher
            throughput = 1
            dedicated-thread-pool { thread-count = 1, threadtype = background }
          }
          pinned { type = PinnedDispatcher }
        }
        """;

    static readonly string Mailbox
        = $"{typeof(InspectedMailbox).FullName}, {typeof(InspectedMailbox).Assembly.GetName().Name}";

    static readonly Config Common = ConfigurationFactory.ParseString($$"""
        akka {
          # The log goes where LogTo says.
          stdout-loglevel = OFF
          loggers = []
          log-dead-letters = off
          actor {
            telemetry.enabled = on
            default-mailbox.mailbox-type = "{{Mailbox}}"
            mailbox {
              unbounded-queue-based.mailbox-type = "{{Mailbox}}"
              unbounded-deque-based.mailbox-type = "{{Mailbox}}"
            }
          }
          # The node stops its actors itself, in its own order.
          coordinated-shutdown {
            run-by-clr-shutdown-hook = off
            run-by-actor-system-terminate = off
            exit-clr = off
          }
        }
        {{Dispatchers}}
        """);

    /// <summary>Starts an actor system.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="stores">Where events go.</param>
    /// <param name="setup">Other injected dependencies.</param>
    /// <param name="settings">Overrides of the common settings.</param>
    public static ActorSystem Create(
        string name, EventStoresSetup stores, NodeSystemSetup? setup = null, Config? settings = null)
    {
        var system = ActorSystem.Create(name, ActorSystemSetup.Create(
            [BootstrapSetup.Create().WithConfig(SettingsOf(stores, settings)), .. SetupsOf(stores, setup)]));
        return system.Inspected();
    }

    /// <summary>Starts a system without persistent actors, and loads no persistence plugin. It passes no setup,
    /// because Akka.NET would then load System.Configuration and an XML parser.</summary>
    internal static ActorSystem CreateWithoutJournal(string name, Config settings)
        => ActorSystem.Create(name, settings.WithFallback(Common)).Inspected();

    /// <summary>Enables inspection. Call it before creating any actor.</summary>
    public static ActorSystem Inspected(this ActorSystem system)
    {
        InspectedActors.Of(system).Listen();
        return system;
    }

    /// <summary>Builds the configuration of a node's actor system.</summary>
    /// <param name="stores">Where events go.</param>
    /// <param name="settings">Overrides of the common settings.</param>
    public static Config SettingsOf(EventStoresSetup stores, Config? settings = null)
    {
        var all = Common.WithFallback(EventPlugins.ConfigOf(stores));
        return settings is null ? all : settings.WithFallback(all);
    }

    /// <summary>Builds the setups of a node's actor system.</summary>
    /// <param name="stores">Where events go.</param>
    /// <param name="setup">Other injected dependencies.</param>
    public static IReadOnlyList<Setup> SetupsOf(EventStoresSetup stores, NodeSystemSetup? setup = null)
        => [.. EventPlugins.SetupsOf(stores), setup ?? new NodeSystemSetup()];

    /// <summary>Hands the system's log events from now on to a sink, one at a time.</summary>
    public static void LogTo(this ActorSystem system, ILogSink sink)
    {
        var log = ((ExtendedActorSystem)system).SystemActorOf(NodeProps.Of(() => new LogActor(sink)), "node-log");
        foreach (var level in (Type[])[typeof(Debug), typeof(Info), typeof(Warning), typeof(Error)])
            system.EventStream.Subscribe(log, level);
    }
}

using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence.Sql.Config;
using QuilActors.Storage.Events;

namespace QuilActors.Storage.Plugins;

/// <summary>Selects the Akka.Persistence plugins: Akka.Persistence.Sql for a database, otherwise adapters over
/// <see cref="IJournal"/> and <see cref="ISnapshots"/>.</summary>
static class EventPlugins
{
    static readonly Config Common = ConfigurationFactory.ParseString("""
        akka.persistence {
          journal.plugin = "quil.journal"
          snapshot-store.plugin = "quil.snapshots"
        }
        quil {
          journal.plugin-dispatcher = "akka.actor.default-dispatcher"
          snapshots.plugin-dispatcher = "akka.actor.default-dispatcher"
        }
        """);

    static readonly Config Ports = ConfigurationFactory.ParseString($$"""
        quil {
          journal.class = "{{NameOf<PortJournal>()}}"
          snapshots.class = "{{NameOf<PortSnapshots>()}}"
        }
        """).WithFallback(Common);

    // Timeouts are long so that an unresponsive database trips the circuit breakers but a busy machine does not.
    // Loading a snapshot also compiles the first query and assembles a paged state, so it gets longer.
    static readonly Config Sql = ConfigurationFactory.ParseString($$"""
        akka.actor {
          serializers {
            json = "{{NameOf<GuardedJsonSerializer>()}}"
            quil-events = "{{NameOf<CanonicalEventSerializer>()}}"
            quil-basic = "{{NameOf<BasicEventSerializer>()}}"
          }
          serialization-bindings {
            "System.String" = quil-basic
            "System.Int32" = quil-basic
            "System.Int64" = quil-basic
          }
        }
        quil {
          journal {
            class = "{{NameOf<SqlJournalPlugin>()}}"
            serializer = quil-events
            auto-initialize = off
            prefer-parameters-on-multirow-insert = on
            circuit-breaker { call-timeout = 60s, reset-timeout = 5s }
            recovery-event-timeout = 300s
          }
          snapshots {
            class = "{{NameOf<SqlSnapshotPlugin>()}}"
            serializer = quil-events
            auto-initialize = off
            circuit-breaker { call-timeout = 280s, reset-timeout = 5s }
          }
        }
        """).WithFallback(Common);

    /// <summary>The settings of a system with these stores.</summary>
    public static Config ConfigOf(EventStoresSetup stores)
    {
        ArgumentNullException.ThrowIfNull(stores);
        return stores.Database is { } database
            ? ConfigurationFactory.ParseString(
                $"quil.journal {{ {database.PluginSettings} }}\nquil.snapshots {{ {database.PluginSettings} }}")
                .WithFallback(Sql)
            : Ports;
    }

    /// <summary>The actor system setups that the plugins need.</summary>
    public static IReadOnlyList<Setup> SetupsOf(EventStoresSetup stores)
    {
        ArgumentNullException.ThrowIfNull(stores);
        return stores.Database is { } database ? [stores, new DataOptionsSetup(database.Options)] : [stores];
    }

    static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}

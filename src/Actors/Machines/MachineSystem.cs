using System.Globalization;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Cluster.Tools.Singleton;
using Akka.Configuration;
using QuilActors.Actors.Systems;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Machines;

namespace QuilActors.Actors.Machines;

/// <summary>Configures the Akka.Cluster actor system that connects a node's machines. It is separate from the node's
/// own actor system, which runs only on the leader.</summary>
static class MachineSystem
{
    /// <summary>The actor system name, which must match on all machines.</summary>
    public const string Name = "quil";

    static readonly Config Common = ConfigurationFactory.ParseString($$"""
        akka {
          stdout-loglevel = OFF
          loggers = []
          loglevel = WARNING
          log-dead-letters = off
          log-dead-letters-during-shutdown = off
          coordinated-shutdown {
            run-by-clr-shutdown-hook = off
            exit-clr = off
          }
          actor {
            provider = cluster
            serializers {
              machines = "{{TypeOf<MachineSerializer>()}}"
              json = "{{TypeOf<NoJson>()}}"
              proto = "{{TypeOf<NoProtobuf>()}}"
              daemon-create = "{{TypeOf<NoRemoteActors>()}}"
              bytes = "{{TypeOf<NoBytes>()}}"
              reliable-delivery = "{{TypeOf<NoDeliveries>()}}"
              akka-system-msg = "{{TypeOf<OnlyWatches>()}}"
              akka-containers = "{{TypeOf<OnlySelections>()}}"
              akka-misc = "{{TypeOf<NoFailures>()}}"
              akka-replicated-data = "{{TypeOf<HomesSerializer>()}}"
            }
            serialization-bindings."System.Object" = machines
          }
          remote {
            log-remote-lifecycle-events = off
            retry-gate-closed-for = 1 s
            dot-netty.tcp {
              enable-ssl = on
              # Messages are small; what is large is a stream.
              server-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
              client-socket-worker-pool { pool-size-min = 1, pool-size-max = 2 }
            }
          }
          cluster {
            downing-provider-class = "Akka.Cluster.SBR.SplitBrainResolverProvider, Akka.Cluster"
            run-coordinated-shutdown-when-down = on
            log-info = off
            # Few machines that are to become one node soon: each step of it is a turn of these.
            seed-node-timeout = 1 s
            retry-unsuccessful-join-after = 3 s
            periodic-tasks-initial-delay = 300 ms
            gossip-interval = 300 ms
            leader-actions-interval = 300 ms
            # A machine that is killed is replaced at once all the same: the database tells. So a busy one has time.
            failure-detector.acceptable-heartbeat-pause = 5 s
            split-brain-resolver {
              stable-after = 4 s
              # The lease sees to it that one side goes on, however long a busy machine takes to decide.
              down-all-when-unstable = off
              keep-majority.role = {{RoleOf(MachineRoles.Network)}}
              lease-majority.role = {{RoleOf(MachineRoles.Network)}}
            }
            sharding {
              role = {{ShardAllocation.Role}}
              # The journal takes only the writes of who has a lease, and the coordinator has none.
              state-store-mode = ddata
              distributed-data.durable.keys = []
              passivate-idle-entity-after = off
              retry-interval = 500 ms
              # A write waits for all machines, and is not sent again to one that had not begun yet.
              updating-state-timeout = 2 s
              rebalance-interval = 2 s
              buffer-size = 4096
            }
            singleton.hand-over-retry-interval = 300 ms
          }
        }
        {{NodeSystem.Dispatchers}}
        """).WithFallback(ClusterSharding.DefaultConfig()).WithFallback(ClusterSingleton.DefaultConfig());

    /// <summary>The Akka.Cluster name of a role.</summary>
    public static string RoleOf(MachineRoles role) => role.ToString().ToLowerInvariant();

    /// <summary>The settings of one machine.</summary>
    /// <param name="self">The machine.</param>
    /// <param name="listen">The address to bind.</param>
    /// <param name="runsShards">Whether shards may be allocated to it.</param>
    public static Config SettingsOf(Machine self, string listen, bool runsShards = false)
    {
        string[] roles = runsShards ? [.. RolesOf(self.Roles), ShardAllocation.Role] : [.. RolesOf(self.Roles)];
        // The level is announced as a role, since the layout of the report is fixed.
        var level = $"\"{ChainLevel.ProtocolId(ChainLevel.Highest)}\"";
        return ConfigurationFactory.ParseString($$"""
            akka.remote.dot-netty.tcp {
              hostname = "{{listen}}"
              port = {{self.Port}}
              public-hostname = "{{self.Host}}"
            }
            akka.cluster.roles = [{{string.Join(", ", roles.Append(level))}}]
            """).WithFallback(Common);
    }

    /// <summary>The Akka.Cluster names of a machine's roles.</summary>
    public static IEnumerable<string> RolesOf(MachineRoles roles)
        => Enum.GetValues<MachineRoles>().Where(one => one != MachineRoles.None && roles.HasFlag(one)).Select(RoleOf);

    /// <summary>The address of a machine's actor system.</summary>
    public static Address AddressOf(ActorSystem system, Machine machine) => AddressOf(system, machine.Address);

    /// <summary>The actor system address for a <see cref="Machine.Address"/>.</summary>
    public static Address AddressOf(ActorSystem system, string address)
    {
        var colon = address.LastIndexOf(':');
        return ((ExtendedActorSystem)system).Provider.DefaultAddress.WithHost(address[..colon].Trim('[', ']'))
            .WithPort(int.Parse(address[(colon + 1)..], CultureInfo.InvariantCulture));
    }

    static string TypeOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}

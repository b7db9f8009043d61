using System.Collections.Concurrent;
using System.Globalization;
using Akka.Actor;
using Akka.Configuration;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Plugins;

namespace QuilActors.TestKit.VirtualTime;

/// <summary>Starts actor systems that an <see cref="IVirtualHost"/> drives.</summary>
static class VirtualSystems
{
    static readonly ConcurrentDictionary<int, Config> Settings = [];

    /// <summary>Passes the host to the scheduler, which Akka.NET constructs from a class name alone.</summary>
    [ThreadStatic]
    static IVirtualHost? _starting;

    public static IVirtualHost Starting => _starting
        ?? throw new InvalidOperationException("a system in virtual time must be started by its host");

    /// <param name="host">The host that drives it.</param>
    /// <param name="name">Its name.</param>
    /// <param name="stores">Where its events go.</param>
    /// <param name="setup">Its remaining setup.</param>
    /// <param name="throughput">User messages per turn.</param>
    /// <param name="ended">Called on termination. Callbacks registered later run on the thread pool.</param>
    public static ActorSystem Start(
        IVirtualHost host, string name, EventStoresSetup stores, NodeSystemSetup setup, int throughput,
        Action? ended = null)
    {
        var outer = _starting;
        _starting = host;
        try
        {
            return new VirtualTaskScheduler(host).Run(() =>
            {
                var system = NodeSystem.Create(name, stores, setup, Settings.GetOrAdd(throughput, Read));
                if (ended is not null)
                    system.RegisterOnTermination(ended);
                return system;
            });
        }
        finally
        {
            _starting = outer;
        }
    }

    /// <summary>Runs an action so that the termination callbacks it registers run in virtual time.</summary>
    public static void Within(IVirtualHost host, Action action) => new VirtualTaskScheduler(host).Run(() =>
    {
        action();
        return true;
    });

    static Config Read(int throughput)
    {
        var dispatcher = $"type = Dispatcher, executor = \"{NameOf<VirtualExecutorConfigurator>()}\", "
            + $"throughput = {throughput.ToString(CultureInfo.InvariantCulture)}"
            // Akka.NET handles two messages at a throughput of 1; a deadline ends the turn after the first.
            + (throughput == 1 ? ", throughput-deadline-time = 1ms" : "");
        return ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = INFO
              stdout-loglevel = OFF
              loggers = []
              scheduler.implementation = "{{NameOf<VirtualScheduler>()}}"
              actor {
                default-dispatcher { {{dispatcher}} }
                internal-dispatcher { {{dispatcher}} }
              }
            }
            quil.dispatchers {
              prover { {{dispatcher}} }
              pinned { {{dispatcher}} }
            }
            """);
    }

    static string NameOf<T>() => $"{typeof(T).FullName}, {typeof(T).Assembly.GetName().Name}";
}

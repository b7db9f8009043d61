using System.Diagnostics.Metrics;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging;
using QuilActors.Actors;
using QuilActors.Actors.Admin;
using QuilActors.Actors.Comms;
using QuilActors.Actors.Comms.Mix;
using QuilActors.Actors.Inspection;
using QuilActors.Actors.Machines;
using QuilActors.Actors.Net;
using QuilActors.Actors.Proving;
using QuilActors.Actors.Systems;
using QuilActors.Crypto.Sodium;
using QuilActors.Gateways.Admin;
using QuilActors.Gateways.Files;
using QuilActors.Gateways.Metrics;
using QuilActors.Gateways.Mqtt;
using QuilActors.Gateways.S3;
using QuilActors.Gateways.Services;
using QuilActors.Host.Cluster;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Transport;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Shelves;

namespace QuilActors.Host;

/// <summary>Turns exceptions that the environment causes at start-up into errors with a remedy.</summary>
static class StartErrors
{
    /// <summary>Translates an environmental startup failure for the user; null for a bug.</summary>
    public static SetupException? Explain(Exception e) => e switch
    {
        JournalFaultException fault => new SetupException(fault.Cause, fault.Mend ?? "see the node's log", fault switch
        {
            JournalCorruptException => SetupFault.Damaged,
            JournalFullException => SetupFault.DiskFull,
            _ => SetupFault.Setup,
        }),
        ListenerException or ListenFailedException => new SetupException(e.Message,
            "stop the program that holds it, or choose another port in the settings"),
        SodiumMissingException => new SetupException(e.Message, "run: apt-get install libsodium23"),
        IOException when FullDisk.Is(e) => new SetupException(
            $"the disk of the node is full: {e.Message}", FullDisk.Hint, SetupFault.DiskFull),
        IOException or UnauthorizedAccessException => new SetupException(e.Message,
            "check that the disk has free space and the data folder is writable"),
        _ => null,
    };
}

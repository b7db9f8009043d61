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

/// <summary>The address and the token with which an operator reaches the admin API.</summary>
static class AdminAccess
{
    /// <summary>Uses loopback for a wildcard listener, because the admin guard rejects other host names.</summary>
    public static string DashboardUrl(System.Net.IPEndPoint listen)
        => $"http://{new System.Net.IPEndPoint(
            listen.Address.Equals(System.Net.IPAddress.Any) ? System.Net.IPAddress.Loopback
            : listen.Address.Equals(System.Net.IPAddress.IPv6Any) ? System.Net.IPAddress.IPv6Loopback
            : listen.Address, listen.Port)}";

    public static string Token(string path)
    {
        if (!File.Exists(path))
            SecretFile.Write(path, Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(32, lowercase: true)));
        return Encoding.ASCII.GetString(SecretFile.Read(path)).Trim();
    }
}

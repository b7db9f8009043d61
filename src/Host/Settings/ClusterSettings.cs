using System.Net;
using QuilActors.Protocols.Machines;

namespace QuilActors.Host.Settings;

/// <summary>This machine's settings in a cluster that runs one node. A cluster requires a certificate.</summary>
/// <param name="Listen">The address for cluster traffic; the next port carries streams.</param>
/// <param name="Host">The host that other machines dial; null detects it.</param>
/// <param name="Join">Machines to join, as <c>host:port</c>.</param>
/// <param name="Discovery">How the other machines are found.</param>
/// <param name="Name">The machine's unique name; null uses its host name and port.</param>
/// <param name="Roles">Whether it may lead, work for the leader, or both.</param>
/// <param name="Copies">How many machines store each blob, if the cluster has that many.</param>
/// <param name="Certificate">Absolute path of the file with its key and certificate.</param>
sealed record ClusterSettings(
    IPEndPoint Listen, string? Host, IReadOnlyList<DnsEndPoint> Join, MachineDiscovery Discovery, string? Name,
    MachineRoles Roles, int Copies, string Certificate);

/// <summary>How a machine finds the others.</summary>
enum MachineDiscovery
{
    /// <summary>From the static list in <c>join</c>.</summary>
    Seeds,

    /// <summary>From all DNS addresses of the names in <c>join</c>.</summary>
    Dns,

    /// <summary>Machines register in the journal's database.</summary>
    Database,
}

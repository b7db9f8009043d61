using System.Net;
using System.Net.Sockets;
using QuilActors.Host.Settings;
using QuilActors.Protocols.Machines;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Cluster;

/// <summary>Discovers the seed machines of the cluster.</summary>
/// <param name="settings">This machine's settings.</param>
/// <param name="self">Its address.</param>
/// <param name="register">Null without a database.</param>
sealed class MachineFinder(ClusterSettings settings, string self, MachineRegister? register)
{
    /// <summary>Returns seed addresses, an empty list to found a cluster, or null to retry later. Only one machine
    /// becomes the founder: the database chooses it. Without a database it is the machine with the journal file, and
    /// its workers join.</summary>
    public async Task<IReadOnlyList<string>?> FindAsync()
    {
        try
        {
            if (register is not null)
                return await register.FindOrBegin(self);
            if (settings.Roles.HasFlag(MachineRoles.Network))
                return [];
            string[] listed = settings.Discovery == MachineDiscovery.Dns
                ? await LookUpAsync()
                : [.. settings.Join.Select(static one => Machine.AddressOf(one.Host, one.Port))];
            return listed.Length > 0 ? listed : null;
        }
        catch (Exception e) when (e is JournalFaultException or SocketException)
        {
            return null;
        }
    }

    /// <summary>Registers this machine as alive, and records whether others can join it.</summary>
    /// <returns>Others that can be joined, as far as the database knows.</returns>
    public async Task<IReadOnlyCollection<string>> SignOnAsync(bool isMember)
    {
        try
        {
            return register is null ? [] : await register.SignOn(self, isMember);
        }
        catch (JournalFaultException)
        {
            // Retried in a second.
            return [];
        }
    }

    public Task SignOffAsync() => register?.SignOff(self) ?? Task.CompletedTask;

    async Task<string[]> LookUpAsync()
    {
        var found = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var name in settings.Join)
        {
            foreach (var address in await Dns.GetHostAddressesAsync(name.Host, AddressFamily.InterNetwork))
                found.Add(Machine.AddressOf(address.ToString(), name.Port));
        }
        return [.. found];
    }
}

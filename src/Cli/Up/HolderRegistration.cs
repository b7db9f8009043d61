using System.Diagnostics;
using System.Net;
using QuilActors.Cli.Stripes;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Peers;

namespace QuilActors.Cli.Up;

/// <summary>Adds the holders of a local network to its account, and keeps their addresses current. It does not undo an
/// operator's drain or removal.</summary>
sealed class HolderRegistration(Devnet devnet)
{
    /// <summary>In a holder's folder; names the network to which its key was added.</summary>
    const string MarkerFile = "added";

    static readonly TimeSpan Patience = TimeSpan.FromMinutes(2), Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>A code that leaves one holder free for repairs where possible; null for too few holders.</summary>
    public static string? SuggestCode(int holders) => holders switch
    {
        < 2 => null,
        2 => "1/2",
        < 5 => "2/3",
        5 => "2/4",
        _ => "4/6",
    };

    /// <summary>Retries while the network or a holder is still starting.</summary>
    /// <exception cref="CliException">The account refused, or stayed unavailable.</exception>
    public async Task<StorageStatusView> RunAsync(CancellationToken cancel)
    {
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(Pause, cancel))
        {
            var running = devnet.Nodes.Where(static node => node.IsRunning).ToList();
            var member = running.FirstOrDefault(devnet.Nodes[0]);
            using var admin = AdminClient.ForSocket(member.Layout.AdminSocket, Patience);
            try
            {
                var client = new StorageClient(admin, cancel);
                var status = await client.StatusAsync();
                foreach (var holder in devnet.Holders.Where(static holder => holder.IsRunning))
                    status = await RegisterAsync(client, status, holder.Layout);
                return status;
            }
            catch (CliException e) when (e.ExitCode is ExitCode.Unavailable or ExitCode.Timeout
                && clock.Elapsed < Patience && 2 * running.Count > devnet.Nodes.Count)
            {
                // Tried again after the pause.
            }
        }
    }

    async Task<StorageStatusView> RegisterAsync(StorageClient client, StorageStatusView status, NodeLayout holder)
    {
        var (key, peer) = (NodeKeys.PublicKeyOf(holder.KeyFile), NodeKeys.PeerOf(holder.KeyFile));
        var address = Multiaddr.Tcp(IPAddress.Loopback, (ushort)holder.P2pPort, peer).ToString();
        var marker = Path.Combine(holder.Folder, MarkerFile);
        var network = GenesisSetup.Read(devnet.Layout.GenesisFile).Filter;
        byte[] mark = [.. network.ToArray(), .. key.ToArray()];
        var known = status.Holders.FirstOrDefault(one => one.Key == key);
        if (known is null && !(File.Exists(marker) && (await File.ReadAllBytesAsync(marker)).SequenceEqual(mark)))
        {
            // The name is taken if the holder's folder was deleted, and it has a new key.
            status = await client.AddAsync(new AddHolderRequest(address, status.Holders.Any(
                one => one.Name == holder.Name) ? $"{holder.Name}-{key.ToShortString()}" : holder.Name));
        }
        else if (known is not null && !known.Addresses.Contains(address))
        {
            status = await client.AddAsync(new AddHolderRequest(address));
            if (known.State is HolderCondition.Draining or HolderCondition.Drained)
                status = await client.DrainAsync(known.Name);
        }
        SettingsFile.WriteIfRoom(marker, mark);
        return status;
    }
}

using System.Net;
using Akka.Actor;
using Akka.Event;
using Microsoft.Extensions.Logging.Abstractions;
using QuilActors.Actors;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Listeners;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Blobs;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Pieces;

namespace QuilActors.Host;

/// <summary>The composition root of a standalone holder: a transport, two actors and an admin port.</summary>
static class HolderNode
{
    /// <summary>Long enough to read a list of many millions of pieces from a slow disk.</summary>
    static readonly TimeSpan ViewTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Runs until it is told to stop.</summary>
    /// <exception cref="SetupException">A file, port or disk is unusable.</exception>
    public static async Task RunAsync(NodeSettings settings, TextWriter log, CancellationToken stop)
    {
        try
        {
            await ServeAsync(settings, log, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The normal end.
        }
        catch (HolderDiskException e)
        {
            throw new SetupException(e.Message, "check the disk and the settings, or delete "
                + $"{Path.Combine(settings.Node.Data, PieceFolder.Name)} once `quil storage status` shows that no "
                + "stripe is unreadable without it", SetupFault.Damaged);
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    public static HolderPorts PortsOf(HolderSettings settings, PieceFolder folder) => new(folder)
    {
        Account = settings.Account,
        SizeBytes = settings.SizeBytes,
        ScrubInterval = settings.ScrubInterval,
        Offload = Offload,
    };

    static async Task ServeAsync(NodeSettings settings, TextWriter log, CancellationToken stop)
    {
        var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
        FreePort.Require(settings.P2p.Listen.Address, settings.P2p.Listen.Port, settings.Node.Name,
            "set quil.p2p.listen to another port");
        DataFolder.Make(settings.Node.Data);
        // A member's lock, so that no node of either kind shares the folder.
        using var locked = JournalLock.Take(Path.Combine(settings.Node.Data, DataFolder.JournalFile));
        using var folder = new PieceFolder(settings.Node.Data, BlobFolder.ReserveBytes, SecretFile.SyncName);
        var ports = PortsOf(settings.Holder, folder) with
        {
            Founders = settings.Holder.Account is null ? GenesisSetup.Read(settings.Node.GenesisFile).MemberKeys : [],
        };
        var net = Node.Net(settings.P2p);
        await using var transport = Node.Transport(settings, identity);
        var system = NodeSystem.Create("quil", new EventStoresSetup(null, null), null, SystemSettings.Of(settings));
        try
        {
            system.LogTo(new NodeLog(log));
            var holder = HolderSupervisor.Start(system, identity, transport, net, ports);
            await ServeAdminAsync(settings, system, async () =>
            {
                var view = await Asking.Ask<HolderProcessView>(holder, new GetHolderView(), ViewTimeout);
                var addresses = OwnAddresses
                    .For(Reach.Machine, net.Announce, net.Listen, transport.LocalAddresses(), [])
                    .OrderBy(static address => (address.IsLoopback, address.Kind == HostKind.Ip6));
                return view with { Addresses = [.. addresses.Select(one => one.WithPeer(identity.PeerId).ToString())] };
            }, stop);
        }
        finally
        {
            await system.Terminate();
        }
    }

    static async Task ServeAdminAsync(
        NodeSettings settings, ActorSystem system, Func<Task<HolderProcessView>> view, CancellationToken stop)
    {
        var first = await view().WaitAsync(stop);
        var admin = settings.Admin;
        await using var port = await AdminPort.StartAsync(admin.Listen, admin.Socket, app => HolderAdmin.Map(
            app, AdminAccess.Token(admin.TokenFile), !IPAddress.IsLoopback(admin.Listen.Address), view),
            NullLoggerFactory.Instance, stop);
        system.Log.Info("holder {0} has {1} pieces; to add it to the account, run at a member: quil storage add {2}",
            first.Name, first.Pieces, string.Join(" or ", first.Addresses));
        using var memory = new SpareMemory();
        await system.WhenTerminated.WaitAsync(stop);
        throw new InvalidOperationException("the holder's actors stopped; see the log above");
    }

    /// <summary>Long work gets its own thread, because blocked flushes would exhaust a small machine's pool.</summary>
    static void Offload(Action work, bool isLong)
    {
        if (isLong)
            new Thread(work.Invoke) { IsBackground = true }.Start();
        else
            ThreadPool.QueueUserWorkItem(static run => run(), work, preferLocal: false);
    }
}

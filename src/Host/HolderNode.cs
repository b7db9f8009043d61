using System.Net;
using Akka.Actor;
using Akka.Event;
using QuilActors.Actors;
using QuilActors.Actors.Market;
using QuilActors.Actors.PortMapping;
using QuilActors.Actors.Stripes;
using QuilActors.Actors.Systems;
using QuilActors.Actors.Validating;
using QuilActors.Gateways.Admin;
using QuilActors.Host.Listeners;
using QuilActors.Host.Net;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Peers;
using QuilActors.Protocols.PortMapping;
using QuilActors.Protocols.Stripes;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Pieces;

namespace QuilActors.Host;

/// <summary>The composition root of a standalone holder: a transport, its actors and an admin port.</summary>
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
            throw new SetupException(e.Message, e.Remedy ?? "check the disk and the settings; if "
                + $"{PieceFolder.LogName} is damaged, move it away, and the account lists the pieces again",
                SetupFault.Damaged);
        }
        catch (Exception e) when (StartErrors.Explain(e) is { } explained)
        {
            throw explained;
        }
    }

    public static HolderPorts PortsOf(NodeSettings settings, PieceFolder folder) => new(folder)
    {
        Account = settings.Holder.Account,
        SizeBytes = settings.Holder.SizeBytes,
        ScrubInterval = settings.Holder.ScrubInterval,
        TrashTime = settings.Holder.TrashTime,
        Marks = StoreMarkFiles.Of(settings),
        Offload = Offload,
    };

    static async Task ServeAsync(NodeSettings settings, TextWriter log, CancellationToken stop)
    {
        var identity = NodeKeys.Read(settings.Node.Name, settings.Node.KeyFile);
        FreePort.Require(settings.P2p.Listen.Address, settings.P2p.Listen.Port, settings.Node.Name,
            "set quil.p2p.listen to another port");
        var store = StoreMarkFiles.Of(settings);
        store.Require();
        DataFolder.Make(settings.Node.Data);
        // A member's lock, so that no node of either kind shares the folder.
        using var locked = JournalLock.Take(Path.Combine(settings.Node.Data, DataFolder.JournalFile));
        using var folder = new PieceFolder(settings.Node.Data, DiskUse.NewData, SecretFile.SyncName);
        using var accounts = SaleSetup.OpenFolders(settings);
        var net = Node.Net(settings.P2p);
        await using var transport = Node.Transport(settings, identity);
        MappedPort? mapped = null;
        var ports = PortsOf(settings, folder) with
        {
            Founders = settings.Holder is { Account: null, MarketFile: null }
                ? GenesisSetup.Read(settings.Node.GenesisFile).MemberKeys : [],
            Payouts = new PayoutFile(settings.Node.Data),
            Sale = accounts is null ? null : SaleSetup.Of(settings, accounts, Addresses),
        };
        await using var ledger = ports.Sale is { Market: var market }
            ? new ValidatorLedger(settings, market, transport.LocalAddresses, log) : null;
        var system = NodeSystem.CreateWithoutJournal("quil", SystemSettings.OfHolder(settings));
        try
        {
            system.LogTo(new NodeLog(log));
            if (store.Recorded is null)
                system.Log.Warning("cannot write {0}, so a start on the wrong disk may go unnoticed", store.MarkerFile);
            var (worker, noCores) = await WorkerRuntime.TryCreateAsync(settings, Warn, stop);
            await using var stopsWorker = worker;
            if (noCores is not null)
                Warn(noCores);
            ports = ports with { Sale = worker?.AddTo(ports.Sale!) ?? ports.Sale };
            mapped = MapPort(settings, system, identity);
            await (mapped?.WaitForFirstAttemptAsync().WaitAsync(stop) ?? Task.CompletedTask);
            var holder = HolderSupervisor.Start(system, identity, transport, net, ports);
            var relay = NodeRelay.Start(settings, transport, system);
            var validator = ledger is null ? null : new ValidatorAccess(ports.Sale!.Market,
                system.ActorOf(ValidatorActor.Props(identity, ports.Sale, ledger, holder), "validator"));
            var payer = MarketWalletActor.Start(system, new OrderFile(Path.Combine(settings.Node.Data, OrderFile.Name)),
                () => WalletAsync(holder, identity));
            var payTo = ports.Sale is { } sale && SaleSetup.PayTo(settings, sale.Market, identity.Address) is { } to
                ? system.ActorOf(PayToActor.Props(
                    new(to, sale.Market.Genesis, holder, payer, () => WalletAsync(holder, identity))
                    { HasChecksum = CoinAddress.HasChecksum(settings.Holder.PayTo!) }), "pay-to")
                : null;
            await ServeAdminAsync(settings, system, validator, payer, async question =>
            {
                var view = await Asking.Ask<HolderProcessView>(holder, question, ViewTimeout);
                if (payTo is not null && view.Market is { } sold)
                {
                    var report = await Asking.Ask<PayToView>(payTo, new GetPayTo(), ViewTimeout);
                    view = view with { Market = sold with { PayTo = report } };
                }
                string[] addresses = [.. Addresses().Select(one => one.WithPeer(identity.PeerId).ToString())];
                var mapping = mapped?.View;
                var problem = view.Problem ?? relay.Problem ?? noCores ?? mapping?.Problem;
                return view with { Problem = problem, Addresses = addresses, PortMapping = mapping };
            }, () => WalletAsync(holder, identity), stop);
        }
        finally
        {
            await (mapped?.StopAsync() ?? Task.CompletedTask);
            await system.Terminate();
            await NodeTasks.StopAsync(system, new NodeLog(log).Info);
        }

        void Warn(string line) => system.Log.Warning("{0}", line);

        IEnumerable<Multiaddr> Addresses() => OwnAddresses.For(Reach.Machine, net.Announce, net.Listen,
                net.Listen.Any(OwnAddresses.IsAny) ? transport.LocalAddresses() : [], [])
            .OrderBy(static address => (address.IsLoopback, address.Relay is null, address.Kind == HostKind.Ip6))
            .Prepend(mapped?.Address).OfType<Multiaddr>().Distinct();
    }

    static MappedPort? MapPort(NodeSettings settings, ActorSystem system, NodeIdentity identity)
        => !settings.Holder.MapsPort ? null : new(system, new NatSockets(settings.P2p.Listen.Address),
            (ushort)settings.P2p.Listen.Port, Pcp.NonceOf(identity.Seed.Span));

    static async Task ServeAdminAsync(
        NodeSettings settings, ActorSystem system, ValidatorAccess? validator, MarketPayer payer,
        Func<GetHolderView, Task<HolderProcessView>> ask, Func<Task<MarketWallet?>> findWallet, CancellationToken stop)
    {
        var (first, admin) = (await ask(new GetHolderView()).WaitAsync(stop), settings.Admin);
        var certificates = admin.TlsListen is null ? null : ServerCertificates.Of(settings);
        certificates?.Warn = line => system.Log.Warning("{0}", line);
        var port = new HolderAdminPort(
            new HolderAdmin(AskWithCertificateAsync, findWallet, validator) { Payer = payer }
                .Handler(AdminAccess.Token(admin.TokenFile), !IPAddress.IsLoopback(admin.Listen.Address),
                    AdminAccess.DashboardUrl(admin), Dashboard.ServeAsync));
        var tls = admin.TlsListen is null ? null : GatewayTls.At(admin.TlsListen, certificates);
        await port.ServeAsync(admin.PlainListen, tls, admin.Socket, async () =>
        {
            system.Log.Info("holder {0} has {1} pieces; {2}", first.Name, first.Pieces,
                settings.Holder.MarketFile is not null ? "it sells storage on a market, which is experimental"
                    : "to add it to the account, run at a member: quil storage add "
                        + string.Join(" or ", first.Addresses));
            using var memory = new HolderMemory();
            await system.WhenTerminated.WaitAsync(stop);
        }, stop);
        throw new InvalidOperationException("the holder's actors stopped; see the log above");

        async Task<HolderProcessView> AskWithCertificateAsync(GetHolderView question)
        {
            var view = await ask(question);
            return view.Problem is null && certificates?.LoadFailure() is { } issue
                ? view with { Problem = $"{issue.Message}; {issue.Fix}" } : view;
        }
    }

    static async Task<MarketWallet?> WalletAsync(IActorRef holder, NodeIdentity identity)
        => await Asking.Ask<HolderChain>(holder, new GetHolderChain(), ViewTimeout) is { Client: { } client }
            ? new MarketWallet(client, identity.PublicKey, (request, _) => request.Signed(identity.Seed)) : null;

    /// <summary>Long work gets its own thread, because blocked flushes would exhaust a small machine's pool.</summary>
    static void Offload(Action work, bool isLong)
    {
        if (isLong)
            new Thread(work.Invoke) { IsBackground = true }.Start();
        else
            ThreadPool.QueueUserWorkItem(static run => run(), work, preferLocal: false);
    }
}

using QuilActors.Actors;
using QuilActors.Actors.Net;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>Makes a holder sell on a market.</summary>
delegate HolderSale SaleTerms(IAccountDisks disks, SimNodeContext context);

/// <summary>A simulated holder, which runs the production actors on the world's network and clock.</summary>
sealed class SimHolder
{
    public const int SizeBytes = 1 << 30;

    readonly Bytes32 _account;
    readonly bool _sells;
    readonly MemoryStoreMarks _marks = new();
    (MemoryAccountDisks Accounts, Bytes32? Identity)? _unmounted;

    public SimHolder(
        World world, NodeIdentity identity, AccountKey account, SaleTerms? sale = null, SimValidator? validator = null)
    {
        (Identity, _account, _sells) = (identity, account.PublicKey, sale is not null);
        (Validator, Sale) = (validator, sale);
        Node = world.AddHolder(context =>
        {
            var address = SimNetwork.AddressOf(context.Node);
            var ports = new HolderPorts(Disk)
            {
                Account = _sells ? null : _account,
                SizeBytes = SizeBytes,
                Marks = _marks,
                Sale = sale is null ? null : sale(Accounts, context) with { Checkpoints = Checkpoints },
            };
            var holder = HolderSupervisor.Start(context.System, identity, context.Transport(identity.PeerId),
                new NetSettings { Listen = [address], Signatures = account.Signatures }, ports);
            if (validator is not null)
                context.System.ActorOf(ValidatorActor.Props(identity, ports.Sale!, validator, holder), "validator");
        }, identity.Name);
        Node.Disk.OnWipe += () => Accounts = new MemoryAccountDisks();
    }

    public SimNode Node { get; }

    public NodeIdentity Identity { get; }

    public SimValidator? Validator { get; }

    public SaleTerms? Sale { get; }

    public SimCheckpoints Checkpoints { get; } = new();

    public MemoryAccountDisks Accounts { get; private set; } = new();

    /// <summary>The part for the account under test. A replacement takes effect at the next start.</summary>
    public MemoryHolderDisk Disk
    {
        get => _sells && !Accounts.Disks.ContainsKey(_account) ? new() : (MemoryHolderDisk)Accounts.Open(_account);
        set => Accounts.Disks[_account] = value;
    }

    /// <summary>That of the account under test; null if it has none, or its log is damaged.</summary>
    public Voucher? StoredVoucher
    {
        get
        {
            try
            {
                return new HolderLog(Disk).Bill?.Voucher;
            }
            catch (HolderDiskException)
            {
                return null;
            }
        }
    }

    /// <summary>The request that makes the members use it.</summary>
    public AddHolder Addition => new($"{SimNetwork.AddressOf(Node).WithPeer(Identity.PeerId)}", Node.Name);

    /// <returns>Puts a copy of the present store on a stopped holder.</returns>
    public Action<SimHolder> Backup()
    {
        var (identity, disks) = (_marks.Found, Accounts.Disks.ToDictionary(one => one.Key, one => one.Value.Copy()));
        return holder =>
        {
            (holder.Accounts, holder._marks.Found, holder._unmounted) = (new MemoryAccountDisks(), identity, null);
            foreach (var (account, disk) in disks)
                holder.Accounts.Disks[account] = disk.Copy();
        };
    }

    /// <summary>Leaves an empty mount point. The holder may be running.</summary>
    public void Unmount()
    {
        _unmounted = (Accounts, _marks.Found);
        (Accounts, _marks.Found) = (new MemoryAccountDisks(), null);
    }

    /// <summary>Hides what was written to the mount point. Stop the holder first if it started without its disk.
    /// </summary>
    public void Mount() => ((Accounts, _marks.Found), _unmounted) = (_unmounted!.Value, null);

    /// <summary>Gives up the unmounted disk. Stop the holder first if it started with that disk.</summary>
    public void AcceptDisk()
    {
        _unmounted = null;
        HolderStore.Accept(_marks);
    }

    /// <summary>Gives notice to its market.</summary>
    public void Leave()
    {
        Node.Crash(CrashMode.KeepJournal);
        Accounts.IsLeaving = true;
        Node.Start();
    }

    /// <summary>An unmounted disk counts, and its mount point does not.</summary>
    public bool HasIntact(Bytes32 root)
        => (_unmounted?.Accounts ?? Accounts).Disks.TryGetValue(_account, out var disk)
            && disk.Pieces.TryGetValue(root, out var piece) && StripeCodec.RootOf(piece) == root;

    public override string ToString() => Node.Name;
}

using QuilActors.Actors;
using QuilActors.Actors.Root;
using QuilActors.Actors.Validating;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Market;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.House;

/// <summary>The ledger node of a simulated holder. It is a node of the world, since each has one actor system.
/// </summary>
sealed class SimValidator : IValidatorLedger, ISigningStore
{
    readonly World _world;
    readonly HouseNetwork _network;
    LedgerExchange? _exchange;
    bool _isErased;

    public SimValidator(World world, HouseNetwork network, MarketFile market)
    {
        (_world, _network) = (world, network);
        Node = world.AddHolder(context =>
        {
            if (_exchange is not null)
                LedgerSupervisor.Start(context.System, network.LedgerPortsOf(context, Key!, market), _exchange);
        }, $"v{network.Holders.Count + 1}");
        JournalIdentity = (ulong)Node.Index << 32;
        Node.ForeignObserver = static _ => { };
        network.IdentityOf(Node);
        Node.Crash(CrashMode.KeepJournal);
    }

    public SimNode Node { get; }

    /// <summary>Part of the ledger's folder: set it with any change of the disk.</summary>
    public NodeIdentity? Key { get; set; }

    public ValidatorChoice Choice { get; set; } = ValidatorChoice.Validate;

    public int Level { get; set; }

    public bool FollowsAlways => false;

    /// <summary>Replaces the address on which it listens.</summary>
    public string? Announced { get; set; }

    public IReadOnlyList<string> Addresses => [Announced ?? $"{SimNetwork.AddressOf(Node)}"];

    public bool HasRun { get; private set; }

    public ISigningStore Keys => this;

    public string Binding { get; set; } = "";

    /// <summary>It outlasts a replaced disk, as under a snapshot of the file system, until <see cref="Copy"/>.
    /// </summary>
    public ulong? JournalIdentity { get; private set; }

    public List<(NodeIdentity? Key, DiskBackup Disk)> Retired { get; } = [];

    /// <summary>Replaces the folder with a copy of itself.</summary>
    public void Copy() => JournalIdentity++;

    /// <returns>Puts a copy of the present folder on a stopped validator.</returns>
    public Action<SimValidator> Backup()
    {
        var (files, disk) = ((Key, Binding, HasRun, _isErased), Node.Backup());
        return target =>
        {
            (target.Key, target.Binding, target.HasRun, target._isErased) = files;
            target.Node.ReplaceDisk(disk);
            target.Copy();
        };
    }

    public NodeIdentity? ReadKey() => Key;

    public NodeIdentity NewKey() => _network.NewSigningKey(Node.Name);

    public void Install(NodeIdentity key)
    {
        if (HasRun)
            Retired.Add((Key, Node.Backup()));
        Key = key;
        CreateJournal();
    }

    public void DeleteRetired() => Retired.Clear();

    public void CreateJournal() => (_isErased, HasRun) = (true, false);

    /// <summary>Simulated copies are never incomplete.</summary>
    public Bytes32 HashJournal() => Bytes32.Zero;

    /// <summary>A stopped node's journal does not answer.</summary>
    public Task<Vote?> LastVoteAsync() => Task.FromResult<Vote?>(null);

    public Task StartAsync(NodeIdentity key, LedgerExchange exchange) => Later(() =>
    {
        if (_isErased)
            Node.ReplaceDisk(null);
        (_exchange, _isErased, HasRun) = (exchange, false, true);
        Node.Start();
    });

    public Task StopAsync() => Node.IsUp ? Later(() => Node.Crash(CrashMode.KeepJournal)) : Task.CompletedTask;

    /// <summary>Nodes start and end outside any actor's turn.</summary>
    Task Later(Action action)
    {
        _world.After(TimeSpan.Zero, action);
        return Task.CompletedTask;
    }
}

/// <summary>A holder's stored checkpoint, and that of a market file which its operator has replaced.</summary>
sealed class SimCheckpoints : ICheckpointStore
{
    TrustedCheckpoint? _stored;

    public MarketFile? NewFile { get; set; }

    public IEnumerable<TrustedCheckpoint> Load() => new[]
    {
        _stored, NewFile?.Checkpoint is { } published ? published with { Nodes = NewFile.Nodes } : null,
    }.OfType<TrustedCheckpoint>();

    public string? Save(TrustedCheckpoint checkpoint)
    {
        _stored = checkpoint;
        return null;
    }
}

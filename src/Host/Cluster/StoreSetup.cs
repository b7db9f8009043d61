using QuilActors.Actors;
using QuilActors.Host.Settings;
using QuilActors.Host.Setup;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Placement;
using QuilActors.Storage.Plugins;
using QuilActors.Storage.Ports;
using QuilActors.Storage.Postgres;

namespace QuilActors.Host.Cluster;

/// <summary>Opens the event stores and write leases that a node's settings specify.</summary>
/// <param name="Actors">The stores for the actor system.</param>
/// <param name="Leases">Who may run which shard.</param>
/// <param name="Node">The lease for everything except the shards; the node stops if it is lost.</param>
/// <param name="KeySlots">Stored beside the journal file, or in the database so that they survive a failover.</param>
sealed record StoreSetup(EventStoresSetup Actors, IShardPlacement Leases, Lease Node, IKeySlots KeySlots)
{
    /// <summary>The leases, where other machines can take them; null for a file.</summary>
    public PostgresPlacement? Shared => Leases as PostgresPlacement;

    public required EncryptionState Encryption { get; init; }

    const int SchemaDigits = 16;

    static readonly TimeSpan StandbyNoticeDelay = TimeSpan.FromSeconds(1);

    /// <summary>Opens the stores and waits for the node's lease.</summary>
    /// <param name="settings">The node's settings.</param>
    /// <param name="identity">The node that owns the events.</param>
    /// <param name="own">Registers cleanup actions, in the order of opening.</param>
    /// <param name="say">Called with a message when the node has to wait.</param>
    /// <param name="waits">Whether to wait for an unreachable database.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <param name="cluster">What is known of the node's other machines; null without a cluster.</param>
    /// <param name="checkedBytesMax">After a crash, the caller checks a larger SQLite journal itself.</param>
    /// <exception cref="JournalFaultException">The store is unusable.</exception>
    public static async Task<StoreSetup> OpenAsync(
        NodeSettings settings, NodeIdentity identity, Action<Func<ValueTask>> own, Action<string> say, bool waits,
        CancellationToken cancel, ClusterView? cluster = null, long checkedBytesMax = long.MaxValue)
    {
        var (database, leases) = settings.Journal.Store == JournalStoreSetting.Postgres
            ? await OpenPostgresAsync(settings, identity, own, waits ? say : null, cancel)
            : OpenSqlite(settings.Node, own, checkedBytesMax, say);
        if (leases is PostgresPlacement)
            new EncryptionRecord(settings.Node).WriteIfMissing(await EncryptionState.ReadAsync(database));
        if (cluster is not null)
            await cluster.WaitFor(static state => state.MayLead, cancel);
        var taking = TakeNodeAsync(leases, cluster, cancel);
        if (leases is PostgresPlacement && await Task.WhenAny(taking, Task.Delay(StandbyNoticeDelay, cancel)) != taking)
            say($"{identity.Name} runs on another machine; this one stands by and takes over when that one ends");
        var node = await taking;
        database.WriteUnder(node.Epoch);
        var encryption = await StorageEncryption.StartAsync(database, identity.Seed, settings);
        return new StoreSetup(new EventStoresSetup(database), leases, node,
            leases is PostgresPlacement ? new SnapshotKeySlots(database.Snapshots) : OpenKeySlots(settings.Node, own))
        {
            Encryption = encryption,
        };
    }

    /// <summary>Opens the stores of a node that does not run, and keeps it from starting on any machine.</summary>
    public static async Task<StoreSetup> OpenStoppedAsync(
        NodeSettings settings, NodeIdentity identity, Action<Func<ValueTask>> own)
    {
        using var cancel = new CancellationTokenSource();
        try
        {
            // Cancel instead of waiting if another machine holds the lease.
            return await OpenAsync(settings, identity, own, _ => cancel.Cancel(), waits: false, cancel.Token);
        }
        catch (OperationCanceledException)
        {
            throw new SetupException($"{identity.Name} runs on another machine", "stop it there first",
                SetupFault.Conflict);
        }
    }

    static KeySlotFile OpenKeySlots(IdentitySettings node, Action<Func<ValueTask>> own)
    {
        var file = new KeySlotFile(Path.Combine(node.Data, KeySlotFile.Name));
        own(file.DisposeAsync);
        return file;
    }

    /// <summary>In a cluster, only a machine on the surviving side of a partition requests the lease.</summary>
    static async Task<Lease> TakeNodeAsync(IShardPlacement leases, ClusterView? cluster, CancellationToken cancel)
    {
        while (cluster is not null)
        {
            await cluster.WaitFor(static state => state.MayLead, cancel);
            using var asking = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            var taking = leases.Acquire(ShardId.Node, asking.Token).AsTask();
            var cut = cluster.WaitFor(static state => !state.MayLead, asking.Token);
            await Task.WhenAny(taking, cut);
            await asking.CancelAsync();
            try
            {
                return await taking;
            }
            catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
            {
                // Wait until this machine is on the majority side again.
            }
        }
        return await leases.Acquire(ShardId.Node, cancel);
    }

    /// <summary>Opens a database for reading, without a lease and alongside any writer.</summary>
    /// <exception cref="JournalFaultException">The server cannot be reached or refuses.</exception>
    public static Task<PostgresStore> OpenToReadAsync(PostgresSettings settings, NodeIdentity identity)
        => PostgresStore.Open(AddressOf(settings, identity));

    static (JournalDatabase, IShardPlacement) OpenSqlite(
        IdentitySettings node, Action<Func<ValueTask>> own, long checkedBytesMax, Action<string> say)
    {
        // Without peers, opening refuses such a journal.
        if (checkedBytesMax != long.MaxValue)
            StateMarkerFile.BreakSealIfCommitsAreLost(node.Data, say);
        var store = SqliteStore.Open(Path.Combine(node.Data, DataFolder.JournalFile), pagesMax: 0, checkedBytesMax);
        own(store.DisposeAsync);
        return (store.Database, new SingleProcessPlacement(store, node.Name));
    }

    static async Task<(JournalDatabase, IShardPlacement)> OpenPostgresAsync(
        NodeSettings settings, NodeIdentity identity, Action<Func<ValueTask>> own, Action<string>? sayAway,
        CancellationToken cancel)
    {
        var store = await ConnectAsync(AddressOf(settings.Journal.Postgres, identity), sayAway, cancel);
        own(store.DisposeAsync);
        var placement = await PostgresPlacement.Open(
            store, settings.Cluster is { } cluster ? MachineSelf.NameOf(cluster) : Environment.MachineName);
        own(placement.DisposeAsync);
        return (store.Database, placement);
    }

    /// <summary>Waits here, and not by repeating the node's start, so that a standby keeps answering its probes.
    /// </summary>
    /// <param name="address">The database's address.</param>
    /// <param name="sayAway">Called once before retrying an unreachable server; if null, the error is thrown.</param>
    /// <param name="cancel">Cancels the wait.</param>
    static async Task<PostgresStore> ConnectAsync(
        PostgresAddress address, Action<string>? sayAway, CancellationToken cancel)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                return await PostgresStore.Open(address);
            }
            catch (JournalFaultException e) when (e.IsAway && sayAway is not null)
            {
                if (isFirst)
                    sayAway($"waits for its database; {e.Message}");
            }
            await Task.Delay(LeaseTimes.RetryEvery, cancel);
        }
    }

    // Each node has tables of its own: several may share a database.
    public static PostgresAddress AddressOf(PostgresSettings to, NodeIdentity identity) => new(
        to.Host, to.Port, to.Database, to.User, PasswordOf(to), to.Tls,
        "quil_" + identity.PublicKey.ToString()[..SchemaDigits]);

    static string? PasswordOf(PostgresSettings to) => to.PasswordFile is { } file
        ? TextFile.Read(SecretFile.Read(file)).Split('\n')[0].TrimEnd('\r')
        : null;
}

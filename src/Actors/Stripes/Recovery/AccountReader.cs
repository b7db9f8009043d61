using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Graphs;
using QuilActors.Actors.Services;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Hypergraph.Rdf;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Services.Apps;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Reads a state of the account that a majority has confirmed, for recovery points and backups. Its methods
/// throw a <see cref="StorageUnavailableException"/> without a majority.</summary>
sealed class AccountReader(ActorSystem system, StorageScope scope)
{
    readonly ShardClient _shards = new(scope.Shards, scope.Ports.Genesis.Placement);

    /// <summary>The first views of a <see cref="RecoveryExport"/>. The rows come first, because the files of an app are
    /// stored before its rows name them.</summary>
    public async Task<(TableView? Table, AccountAtoms Cut, AccountAtoms Parts)> CutAsync()
        => (await ReadTableAsync(), await SnapshotAsync(), await ViewAsync());

    /// <summary>Fails if the views since these rows may lack objects that they name.</summary>
    public async Task RequireUnprunedAsync(TableView? table)
    {
        if (table?.Rows is { } rows && DatabaseRetention.HasRows(rows)
            && DatabaseRetention.WasPrunedBetween(rows, (await ReadTableAsync())?.Rows ?? rows))
            throw new StorageUnavailableException("the history of an app was pruned meanwhile; try again");
    }

    public RecoveryHeader HeaderOf(RecoveryPointView point, AccountAtoms cut, TableView? table) => new()
    {
        Point = point,
        GenesisJson = GenesisFile.ToJson(scope.Ports.Genesis with
        {
            MemberKeys = [scope.Ports.Identity.PublicKey],
            ShardBits = cut.Placement.ShardBits,
            Level = LevelStatus.Of(system).Level,
        }),
        Epoch = scope.Ports.Genesis.AccountEpoch,
        RootAccessKey = scope.Ports.RootAccessKey(),
        TableTerm = table?.LeaderTerm ?? 0,
    };

    public async Task<AccountAtoms> ViewAsync()
    {
        while (true)
        {
            await scope.SyncAsync();
            var placement = _shards.Placement;
            if (await _shards.TryReadAtomsAsync(placement) is { } maps)
            {
                return maps.IsOk ? new AccountAtoms(placement, [.. maps.Value])
                    : throw new StorageUnavailableException(maps.Failure.Message);
            }
        }
    }

    /// <returns>Null if the services were never used.</returns>
    public async Task<TableView?> ReadTableAsync()
    {
        if (scope.Services is null)
            return null;
        var seen = await new TableClient(scope.Services).ReadAsync();
        return seen.Fault is { } fault ? throw new StorageUnavailableException(fault) : seen.View;
    }

    /// <summary>A view that has each graph transaction completely or not at all.</summary>
    async Task<AccountAtoms> SnapshotAsync()
    {
        if (scope.Services is not { } services)
            return await ViewAsync();
        var transactions = new GraphTransactions(
            system, new RegionAtoms(scope.Shards, _shards.Placement), services, scope.Ports.RandomBytes);
        try
        {
            var view = await transactions.SnapshotAsync(async () =>
            {
                var atoms = await ViewAsync();
                return new GraphView(atoms.Placement, atoms.Shards);
            });
            return new AccountAtoms(view.Placement, view.Shards) { Overlay = view.Overlay };
        }
        catch (GraphException failed)
        {
            throw new StorageUnavailableException(failed.Message);
        }
    }
}

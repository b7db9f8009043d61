using Akka.Actor;
using QuilActors.Actors.Contracts;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Connects a <see cref="Steward"/> to the actors of its node. Thread-safe.</summary>
sealed class NodeStewardPorts(ActorSystem system, StorageScope scope) : IStewardPorts
{
    /// <summary>The steward observes the fence itself, and writes to lift it.</summary>
    readonly ShardClient _shards = new(scope.Shards, scope.Ports.Genesis.Placement) { IgnoresFence = true };

    public string Name => NameOf(scope.Ports.Identity.PublicKey);

    public Bytes32 Key => scope.Ports.Identity.PublicKey;

    public (int First, int Now) Level => (scope.Ports.Genesis.Level, LevelStatus.Of(system).Level);

    public RecoveryCipher Cipher { get; } = new(() => scope.Ports.Keys.Current, scope.Ports.RandomBytes.Invoke);

    public uint AccountEpoch => scope.Ports.Genesis.AccountEpoch;

    public StorageTuning Tuning { get; } = scope.Ports.Storage ?? StorageTuning.Of(scope.Ports.Genesis.Profile);

    public HolderClient Holders => scope.Holders;

    public Instant Steady => Clock.Steady(system);

    public Instant? Agreed => Clock.Agreed(system);

    public string NameOf(Bytes32 member) => NodeIdentity.AddressOf(member) is var address
        && scope.Ports.Admin.Names.GetValueOrDefault(address) is { Length: > 0 } name ? name : address.ToShortString();

    public Bytes32 RandomId() => new(scope.Ports.RandomBytes(Bytes32.Length));

    public PieceMask MaskOf(Bytes32 stripe) => scope.MaskOf(stripe);

    public Task<T> QueryAsync<T>(Func<StripeCatalog, T> query) => scope.QueryAsync(query);

    public Task SyncAsync() => scope.SyncAsync();

    public async Task ReplicateAsync()
    {
        if (await _shards.AskAsync(new AwaitReplicated()) is not { Value: true })
            throw new StorageUnavailableException("no majority of the members has caught up with this one");
    }

    public async Task ConfirmDeletedAsync(IEnumerable<BlobRef> blocks)
    {
        foreach (var page in blocks.Select(static block => block.Hash).Chunk(StripeSurvey.PageKeys))
        {
            if (await QueryAsync(catalog => Array.FindAll(page, hash => !catalog.IsLive(hash))) is not [_, ..] deleted)
                continue;
            if (await scope.Shards.TryAsk(new FindStandings(deleted), Deadlines.Shards) is not BlobStandings standings)
                throw new StorageUnavailableException("the shards are restarting");
            var striped = deleted.Where((_, position) => standings.Items[position] == BlobStanding.Striped).ToList();
            await QueryAsync(catalog => catalog.ConfirmLive(striped));
        }
    }

    public async Task WriteAsync(IReadOnlyList<OpBody> ops)
    {
        if (ops.Count > 0 && LevelStatus.Of(system).Chain < ChainLevel.Stripes)
            throw new StorageUnavailableException("this member is still catching up with the chain");
        if (await _shards.WriteAsync(ops) is { } failure)
            throw new StorageUnavailableException(failure.Message);
    }

    public async Task<ReadOnlyMemory<byte>> ReadBlockAsync(BlobRef block)
        => await _shards.AskAsync(new ReadBlob(block.Hash)) is { Value: { } read } ? read.Data : default;
}

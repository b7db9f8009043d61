using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The result of flushing a mirror.</summary>
sealed record MirrorShelved(AtomMap Before, AtomMap? After, Exception? Fault);

/// <summary>Flushes the mirror of a <see cref="FarShard"/> to the shard's local LSM directory. There is no manifest, so
/// the files last only as long as the channel.</summary>
sealed class MirrorShelves
{
    readonly IShelfStore _store;
    readonly IShelfFiles _files;
    readonly ShardSettings _settings;
    readonly AtomMirror _mirror;
    readonly uint _shard;

    public MirrorShelves(IShelfStore store, ShardSettings settings, uint shard, AtomMirror mirror, Action onDamage)
    {
        (_store, _settings, _shard, _mirror) = (store, settings.For(shard), shard, mirror);
        Pace = new ShelfPace(_settings.LooseBytesMax);
        store.Remove(shard);
        _files = store.Open(shard, onDamage);
    }

    public ShelfPace Pace { get; }

    public void Close()
    {
        _files.Dispose();
        _store.Remove(_shard);
    }

    /// <summary>Counts received bytes and starts a flush if one is due. Answer: <see cref="MirrorShelved"/>.</summary>
    public void OnChanged(long bytes, IActorRef owner)
    {
        Pace.Add(bytes);
        if (!Pace.IsDue)
            return;
        var before = _mirror.Atoms;
        Pace.Begin(before);
        _ = _files.RunAsync(() => ShelfWriter.Write(before, _settings.Rules, _files.Create())).PipeTo(owner,
            success: after => new MirrorShelved(before, after, null),
            failure: fault => new MirrorShelved(before, null, fault));
    }

    public void OnShelved(MirrorShelved done, IActorRef owner)
    {
        if (!Pace.TryEnd(done.Before))
            return;
        if (done.After is { } same)
            _mirror.Adopt(done.Before, same);
        OnChanged(0, owner);
    }
}

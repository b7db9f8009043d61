using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Shelves;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The atoms that a mirror had are in files, or could not be written.</summary>
sealed record MirrorShelved(AtomMap Before, AtomMap? After, Exception? Fault);

/// <summary>Puts the atoms of a shard that runs elsewhere into files, where its shelves would be. No list names them:
/// they last as long as the line. Part of the <see cref="FarShard"/>.</summary>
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

    /// <summary>So many bytes of ops came. Answer, if it is time: <see cref="MirrorShelved"/>.</summary>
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

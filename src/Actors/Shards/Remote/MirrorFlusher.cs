using Akka.Actor;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Storage.Ports;

namespace QuilActors.Actors.Shards;

/// <summary>The result of flushing a mirror.</summary>
sealed record MirrorFlushed(AtomMap Before, AtomMap? After, Exception? Fault);

/// <summary>Flushes the mirror of a <see cref="ShardProxy"/> to the shard's local LSM directory. There is no manifest,
/// so the files last only as long as the channel.</summary>
sealed class MirrorFlusher
{
    readonly ILsmStore _store;
    readonly ILsmFiles _files;
    readonly ShardSettings _settings;
    readonly AtomMirror _mirror;
    readonly uint _shard;

    public MirrorFlusher(ILsmStore store, ShardSettings settings, uint shard, AtomMirror mirror, Action onDamage)
    {
        (_store, _settings, _shard, _mirror) = (store, settings.For(shard), shard, mirror);
        Policy = new FlushPolicy(_settings.MemtableBytesMax);
        store.Remove(shard);
        _files = store.Open(shard, onDamage);
    }

    public FlushPolicy Policy { get; }

    public void Close()
    {
        _files.Dispose();
        _store.Remove(_shard);
    }

    /// <summary>Counts received bytes and starts a flush if one is due. Answer: <see cref="MirrorFlushed"/>.</summary>
    public void OnChanged(long bytes, IActorRef owner)
    {
        Policy.Add(bytes);
        if (!Policy.IsDue)
            return;
        var before = _mirror.Atoms;
        Policy.Begin(before);
        Background.Pipe(() => _files.RunAsync(() => LsmWriter.Write(before, _settings.Rules, _files.Create())), owner,
            success: after => new MirrorFlushed(before, after, null),
            failure: fault => new MirrorFlushed(before, null, fault));
    }

    public void OnFlushed(MirrorFlushed done, IActorRef owner)
    {
        if (!Policy.TryEnd(done.Before))
            return;
        if (done.After is { } same)
            _mirror.Adopt(done.Before, same);
        OnChanged(0, owner);
    }
}

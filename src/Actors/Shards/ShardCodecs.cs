using Akka.Actor;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Shards;

static class ShardCodecs
{
    /// <summary>Makes the shards' events known to the journal; once per system, before its actors start.</summary>
    public static void Register(ActorSystem system)
    {
        var events = system.Events();
        events.Register(new BatchCodec());
        events.Register(new ShardSnapshotCodec());
        events.Register(new ShardSnapshotPartCodec());
        events.Register(new MergedSnapshotCodec());
        events.Register(new CanonicalCodec<SnapshotPage>(SnapshotPage.Manifest));
        events.Register(new CanonicalCodec<PagedSnapshot>(PagedSnapshot.Manifest));
        events.Register(new CanonicalCodec<ShardsKept>(ShardsKept.Manifest));
    }
}

using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Actor.Setup;
using QuilActors.Storage.Encryption;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;

namespace QuilActors.Storage.Plugins;

/// <summary>The setup that gives an actor system its journal and snapshot store.</summary>
/// <param name="journal">Null: no persistent actor can start.</param>
/// <param name="snapshots">Null: none are kept.</param>
/// <param name="codecs">Another system's codecs to share.</param>
sealed class EventStoresSetup(IJournal? journal, ISnapshots? snapshots, EventStores? codecs = null) : Setup
{
    /// <summary>Stores events and snapshots in a database through Akka.Persistence.Sql.</summary>
    public EventStoresSetup(JournalDatabase database)
        : this(database.Journal, database.Snapshots)
        => Database = database;

    internal EventStores? Codecs => codecs;

    /// <summary>Null if persistent actors use the journal and snapshot store directly.</summary>
    public JournalDatabase? Database { get; }

    /// <summary>Called when a persistent actor has replayed its events, before it handles any command.</summary>
    public Action<EventSourcedActor>? Recovered { get; init; }

    public IJournal? Journal => journal;

    public ISnapshots? Snapshots => snapshots;
}

/// <summary>The stores and codecs of one actor system. Thread-safe.</summary>
sealed class EventStores : IExtension
{
    readonly Lock _gate = new();
    readonly List<IEventCodec> _codecs = [.. BasicCodecs.All()];
    readonly ConcurrentDictionary<string, WriteGuard> _guards = new(StringComparer.Ordinal);
    int _registered;

    internal EventStores(ActorSystem system)
    {
        var setup = system.Settings.Setup.Get<EventStoresSetup>();
        if (!setup.HasValue)
            return;
        (Journal, Snapshots, Recovered) = (setup.Value.Journal, setup.Value.Snapshots, setup.Value.Recovered);
        Database = setup.Value.Database;
        if (setup.Value.Codecs is { } others)
        {
            _codecs = others._codecs;
            IsCopy = true;
        }
    }

    /// <summary>The store of events; null if the system has none.</summary>
    public IJournal? Journal { get; }

    /// <summary>The store of snapshots; null if the system has none.</summary>
    public ISnapshots? Snapshots { get; }

    /// <summary>Whether this system replays copies of actors for inspection, bypassing the replay filter.</summary>
    public bool IsCopy { get; }

    /// <summary>Adds a codec after those already registered and before the basic ones.</summary>
    /// <exception cref="ArgumentException">The manifest is taken.</exception>
    public void Register(IEventCodec codec)
    {
        lock (_gate)
        {
            if (_codecs.Exists(c => c.Manifest == codec.Manifest))
                throw new ArgumentException($"manifest '{codec.Manifest}' is already registered", nameof(codec));
            _codecs.Insert(_registered++, codec);
        }
    }

    /// <summary>The codec that writes <paramref name="payload"/>.</summary>
    /// <exception cref="NotSupportedException">There is none.</exception>
    public IEventCodec CodecFor(object payload)
    {
        lock (_gate)
            return _codecs.Find(c => c.Handles(payload)) ?? throw new NotSupportedException(
                $"no codec is registered for events of type {payload.GetType()}");
    }

    /// <summary>Reads a stored payload.</summary>
    /// <exception cref="NotSupportedException">Nobody registered its manifest.</exception>
    public object Decode(int identifier, string manifest, byte[] payload)
    {
        (manifest, payload) = Cipher.Decrypt(manifest, payload);
        if (RowCipher.IsRejected(manifest))
        {
            throw new InvalidDataException("it is in plain text in an encrypted journal, so this node did not write "
                + "it; restore a backup, or replace the disk");
        }
        if (RowCipher.IsEncrypted(manifest))
        {
            throw new InvalidDataException(Cipher.Key is null
                ? "it is encrypted; name the node with --node instead of --file"
                : "it is damaged, or was encrypted with another node key");
        }
        // A stored manifest may end with an event adapter's hint.
        if (manifest.IndexOf('|', StringComparison.Ordinal) is >= 0 and var mark)
            manifest = manifest[..mark];
        IEventCodec? codec;
        lock (_gate)
            codec = _codecs.Find(c => c.Manifest == manifest && c.Identifier == identifier);
        return codec?.Decode(payload) ?? throw new NotSupportedException(
            $"no codec is registered for manifest '{manifest}', identifier {identifier}");
    }

    internal JournalDatabase? Database { get; }

    internal RowCipher Cipher => Database?.Cipher ?? RowCipher.None;

    internal Action<EventSourcedActor>? Recovered { get; }

    internal WriteGuard GuardOf(string persistenceId) => _guards.GetValueOrDefault(persistenceId, WriteGuard.None);

    /// <summary>Sets the write and replay options of a persistence id.</summary>
    internal void Guard(string persistenceId, WriteGuard guard)
    {
        // Inspection must be able to replay a forked stream.
        guard = guard with { IsStrict = guard.IsStrict && !IsCopy };
        if (guard != WriteGuard.None)
            _guards[persistenceId] = guard;
    }
}

/// <summary>An actor's fencing and replay options.</summary>
/// <param name="Shard">The shard whose lease fences the writes; null for the node's lease.</param>
/// <param name="Epoch">The lease epoch.</param>
/// <param name="IsStrict">Events from a superseded writer fail recovery, so that a fork is not hidden.</param>
/// <param name="BeginsAnywhere">Its first events may be gone without a snapshot.</param>
/// <param name="Paced">The actor, if its replay needs backpressure.</param>
readonly record struct WriteGuard(int? Shard, long Epoch, bool IsStrict, bool BeginsAnywhere, IActorRef? Paced = null)
{
    public static WriteGuard None => default;
}

/// <summary>Gives access to an actor system's <see cref="EventStores"/>.</summary>
static class EventStoresOfSystem
{
    /// <summary>The stores and codecs of this system.</summary>
    public static EventStores Events(this ActorSystem system) => Id.Instance.Apply(system);

    sealed class Id : ExtensionIdProvider<EventStores>
    {
        public static readonly Id Instance = new();

        public override EventStores CreateExtension(ExtendedActorSystem system) => new(system);
    }
}

using System.Buffers.Binary;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;
using QuilActors.Tests.Shared;

namespace QuilActors.Storage.Tests.Journal;

/// <summary>A persistent actor on a real store: it adds numbers, and answers with their sum when they are stored.
/// </summary>
sealed class Counter : EventSourcedActor
{
    public static readonly TimeSpan Patience = Hang.Limit;

    readonly TaskCompletionSource<string> _ended;
    readonly Dictionary<long, IActorRef> _deleters = [];
    IActorRef _asker = ActorRefs.Nobody;
    long _sum;

    Counter(string id, bool isStrict, TaskCompletionSource<string> ended)
    {
        (PersistenceId, IsStrict, _ended) = (id, isStrict, ended);
        Recover<SnapshotOffer>(offer => _sum = ((Added)offer.Snapshot).Number);
        Recover<Added>(added => _sum += added.Number);
        Command<long[]>(numbers =>
        {
            var asker = Sender;
            PersistAll(numbers.Select(static number => new Added(number)), added =>
            {
                _sum += added.Number;
                if (added.Number == numbers[^1])
                    asker.Tell(_sum);
            });
        });
        Command<Derived>(derived => Persist(derived, _ => Sender.Tell(_sum += derived.Number)));
        Command<string>(text => text == "sum", _ => Sender.Tell(_sum));
        Command<string>(text => text == "save", _ =>
        {
            _asker = Sender;
            SaveSnapshot(new Added(_sum));
        });
        Command<long>(number =>
        {
            _deleters[number] = Sender;
            DeleteMessages(number);
        });
        Command<SaveSnapshotSuccess>(saved => _asker.Tell(saved.Metadata.SequenceNr));
        Command<DeleteMessagesSuccess>(deleted => _deleters[deleted.ToSequenceNr].Tell(deleted.ToSequenceNr));
        Command<DeleteMessagesFailure>(failed => _deleters[failed.ToSequenceNr].Tell(new Status.Failure(failed.Cause)));
    }

    public override string PersistenceId { get; }

    protected override bool IsStrict { get; }

    /// <summary>A system whose persistent actors use that database.</summary>
    public static ActorSystem System(JournalDatabase database)
    {
        var system = NodeSystem.Create("test", new EventStoresSetup(database));
        system.Events().Register(new AddedCodec());
        return system;
    }

    /// <summary>Starts one; the task tells why its recovery or a write failed.</summary>
    public static (IActorRef Actor, Task<string> Failure) Start(ActorSystem system, string id, bool isStrict = false)
    {
        var ended = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        return (system.ActorOf(NodeProps.Of(() => new Counter(id, isStrict, ended))), ended.Task);
    }

    protected override void OnRecoveryFailure(Exception reason, object? message = null)
        => _ended.TrySetResult(reason.Message);

    protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
        => _ended.TrySetResult(cause.Message);

    public record Added(long Number);

    public sealed record Derived(long Number) : Added(Number), IProjected;

    sealed class AddedCodec : IEventCodec
    {
        public int Identifier => 1001;

        public string Manifest => "test.added";

        public bool Handles(object payload) => payload is Added;

        public byte[] Encode(object payload)
        {
            var bytes = new byte[8];
            BinaryPrimitives.WriteInt64BigEndian(bytes, ((Added)payload).Number);
            return bytes;
        }

        public object Decode(ReadOnlySpan<byte> bytes) => new Added(BinaryPrimitives.ReadInt64BigEndian(bytes));
    }
}

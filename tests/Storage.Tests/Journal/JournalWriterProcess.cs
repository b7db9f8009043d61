using System.Globalization;
using Akka.Persistence;
using QuilActors.Actors.Systems;
using QuilActors.Storage.Events;
using QuilActors.Storage.Journal;
using QuilActors.Storage.Plugins;

namespace QuilActors.Storage.Tests.Journal;

/// <summary>The process that is killed in mid-batch: it is told a file, goes on where the file ends with sixteen
/// persistent actors that store three events at once, and writes a line after each answer.</summary>
static class JournalWriterProcess
{
    public const string Verb = "journal-writer";
    public const int Writers = 16;
    public const int RowsPerWrite = 3;

    public static async Task<int> Run()
    {
        if (Console.In.ReadLine() is not { } file)
            return 1;
        await using var store = SqliteStore.Open(file);
        Console.Out.WriteLine("open");
        using var system = NodeSystem.Create("writers", new EventStoresSetup(store.Database));
        system.Events().Register(new BodyCodec());
        foreach (var writer in Enumerable.Range(0, Writers))
            system.ActorOf(NodeProps.Of(() => new Writer(writer)), Id(writer));
        await system.WhenTerminated;
        return 1;
    }

    public static string Id(int writer) => "writer-" + writer.ToString(CultureInfo.InvariantCulture);

    /// <summary>The payload of a number: its length and content tell it.</summary>
    public static byte[] Payload(int writer, long number)
    {
        var bytes = new byte[64 + number * 7 % 900];
        new Random(writer * 1_000_003 + (int)number).NextBytes(bytes);
        return bytes;
    }

    sealed class Writer : EventSourcedActor
    {
        readonly int _writer;

        public Writer(int writer)
        {
            _writer = writer;
            Recover<Body>(_ => { });
            Recover<RecoveryCompleted>(_ => Store());
        }

        public override string PersistenceId => Id(_writer);

        void Store()
        {
            var first = LastSequenceNr + 1;
            PersistAll(Enumerable.Range(0, RowsPerWrite).Select(i => new Body(Payload(_writer, first + i))), _ =>
            {
                if (LastSequenceNr != first + RowsPerWrite - 1)
                    return;
                Console.Out.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{_writer} {first}"));
                Store();
            });
        }

        protected override void OnPersistFailure(Exception cause, object @event, long sequenceNr)
            => Environment.FailFast(cause.ToString());

        protected override void OnRecoveryFailure(Exception reason, object? message = null)
            => Environment.FailFast(reason.ToString());
    }

    sealed record Body(byte[] Bytes);

    sealed class BodyCodec : IEventCodec
    {
        public int Identifier => 1001;

        public string Manifest => "test.body";

        public bool Handles(object payload) => payload is Body;

        public byte[] Encode(object payload) => ((Body)payload).Bytes;

        public object Decode(ReadOnlySpan<byte> bytes) => new Body(bytes.ToArray());
    }
}

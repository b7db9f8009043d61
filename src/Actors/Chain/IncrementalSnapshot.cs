using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Frames;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Chain;

/// <summary>A chain snapshot whose records are in the <see cref="StateLog"/>.</summary>
/// <param name="Snapshot">After decoding, it lacks the records until it is completed.</param>
sealed record IncrementalSnapshot(ChainSnapshot Snapshot, StatePageRange Pages)
    : ICanonical<IncrementalSnapshot>, IIncrementalSnapshot
{
    public async Task<object> CompleteAsync(IJournal journal)
    {
        var records = new StateAssembler();
        var id = StateLog.IdOf(Snapshot.Root.Header.Filter);
        await foreach (var row in journal.Replay(id, Pages.First, Pages.Last, Pages.Last - Pages.First + 1))
            records.Add((StatePage)StateLog.Codec.Decode(row.Message));
        var root = records.Complete(Snapshot.Root);
        if (root.CheckRoots() != FrameReject.None)
        {
            throw new InvalidDataException(
                $"events {Pages.First} to {Pages.Last} of {id} are missing, or not the state of frame {root.Number}");
        }
        return this with { Snapshot = Snapshot with { Root = root } };
    }

    public void Write(CanonicalWriter writer)
    {
        (Snapshot with { Root = StateAssembler.WithoutRecords(Snapshot.Root) }).Write(writer);
        writer.I64(Pages.First);
        writer.I64(Pages.Last);
        writer.I64(Pages.Records);
    }

    public static IncrementalSnapshot Read(ref CanonicalReader reader)
        => new(ChainSnapshot.Read(ref reader), new StatePageRange(reader.I64(), reader.I64(), reader.I64()));
}

sealed class IncrementalSnapshotCodec : IEventCodec
{
    public int Identifier => CanonicalCodec<IncrementalSnapshot>.CanonicalBinary;

    public string Manifest => "qa.chain.snapshot/2";

    public bool Handles(object payload) => payload is IncrementalSnapshot;

    public byte[] Encode(object payload) => ChainSnapshotCodec.WithChecksum((IncrementalSnapshot)payload);

    public object Decode(ReadOnlySpan<byte> bytes) => ChainSnapshotCodec.ReadChecked<IncrementalSnapshot>(bytes);
}

using QuilActors.Actors.Shards;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Migrations;

/// <summary>Reads the batches that a journal has without compression.</summary>
sealed class PlainBatchCodec : IEventCodec
{
    public int Identifier => 1001;

    public string Manifest => "hg.batch";

    public bool Handles(object payload) => false;

    public byte[] Encode(object payload) => throw new NotSupportedException($"the format '{Manifest}' is read-only");

    public object Decode(ReadOnlySpan<byte> bytes) => BatchCodec.Read(bytes);
}

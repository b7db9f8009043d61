using System.Security.Cryptography;
using QuilActors.Actors.Migrations;
using QuilActors.Actors.Shards;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Files.Objects;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Hypergraph.Schemas;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

public sealed class BatchCodecTests
{
    static readonly OpSigner Signer = new(new byte[32]);

    [Fact]
    public void A_journalled_batch_comes_back_with_its_signature()
    {
        var batch = Batch();
        var codec = new BatchCodec();
        Assert.True(codec.Handles(batch));
        var back = (Batch)codec.Decode(codec.Encode(batch));
        Assert.Equal(batch.Bytes.ToArray(), back.Bytes.ToArray());
        Assert.Throws<InvalidDataException>(() => codec.Decode(batch.Bytes.Span));
    }

    [Fact]
    public void Ids_names_and_keys_that_repeat_take_no_room_in_the_journal()
    {
        var batch = Batch();
        Assert.InRange(new BatchCodec().Encode(batch).Length, 1, batch.Bytes.Length * 6 / 10);
    }

    [Fact]
    public void A_batch_that_is_not_packed_is_read_and_never_written()
    {
        var batch = Batch();
        var codec = new PlainBatchCodec();
        Assert.False(codec.Handles(batch));
        Assert.Equal(batch.Hash, ((Batch)codec.Decode(batch.Bytes.Span)).Hash);
    }

    /// <summary>Journals were written with these words. Others need a new manifest.</summary>
    [Fact]
    public void The_words_that_journals_are_packed_with_never_change()
        => Assert.StartsWith(
            "dbb9cfa9de30b72ee89a850152e083f2", Convert.ToHexStringLower(SHA256.HashData(BatchDictionary.All)));

    static Batch Batch()
    {
        var file = FileAtoms.File(new Bytes32(SHA256.HashData([1])), new FileBody(
            "a/file", 1000, "application/octet-stream", "docs", 7, false, 1_700_000_000_000,
            new byte[ObjectKey.WrappedBytes], [new Attempt(5, 1000)], []));
        var name = AtomContent.ChosenVertex(Vocabulary.App, Vocabulary.ObjectAddress("docs", "a/file"), 0,
            Vocabulary.ObjectName, new ObjectNameBody("docs", "a/file").ToArray());
        return new ShardReplica(new ShardName(Vocabulary.App, 0), new OsSchema(), static _ => false).Author(
            [new AddAtom(file), new AddAtom(name), new SetValue(name.Key, 0, Vocabulary.Current,
                Value.OfAtom(file.Key))], [], Signer, Instant.FromUnixMilliseconds(1_700_000_000_000));
    }
}

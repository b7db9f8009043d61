using QuilActors.Actors.Shards;

namespace QuilActors.Actors.Tests.Shards;

/// <summary>Renaming a type must not change the protocol version. New messages may be added.</summary>
public sealed class ReleasedShardMessageTests
{
    const ulong ReleasedHash = 0xA543994DAD02B113;

    /// <summary>The labels of the released messages whose fields were changed on purpose.</summary>
    static readonly string[] Changed =
        ["CatchUp", "WriteOps", "PeerVersions", "ShardStatus", "ShardRecovered", "BlobsFetched"];

    [Fact]
    public void Released_messages_keep_their_labels_fields_and_order()
    {
        using var file = new StreamReader(GetType().Assembly.GetManifestResourceStream("ReleasedShardMessages")!);
        var released = file.ReadToEnd().TrimEnd().Split('\n');
        Assert.Equal(ReleasedHash, ShardRpcCodec.HashOf(released));
        var current = ShardRpcCodec.Layouts.IntersectBy(released.Select(LabelOf), LabelOf).ToList();
        Assert.Equal(released.Select(LabelOf), current.Select(LabelOf));
        Assert.Equal(Changed.Order(), current.Except(released).Select(LabelOf).Order());
    }

    // A layout begins with the label twice: for the message, and for its record.
    static string LabelOf(string layout) => layout[..(layout.IndexOfAny(['(', '?']) / 2)];
}

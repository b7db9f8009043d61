using QuilActors.Actors.Shards;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Tests.Shards;

public sealed class BlobWritesTests
{
    [Fact]
    public void Only_a_write_that_a_deletion_overtook_is_reported()
    {
        var (writes, overtaken) = (new BlobWrites(), new List<Bytes32>());
        var (hash, other) = (JoinedHash.Of([1]), JoinedHash.Of([2]));
        using (writes.Begin(other, hash))
        {
            writes.Begin(hash).Dispose();
            writes.OnDeleting(hash, overtaken.Add);
            Assert.Empty(overtaken);
        }
        Assert.Equal([hash], overtaken);

        writes.OnDeleting(hash, overtaken.Add);
        writes.Begin(hash).Dispose();
        Assert.Single(overtaken);
    }
}

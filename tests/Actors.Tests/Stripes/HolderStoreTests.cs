using QuilActors.Protocols.Stripes;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Stripes;

public sealed class HolderStoreTests
{
    [Fact]
    public void A_running_holder_without_a_record_takes_only_its_own_store_or_an_accepted_one()
    {
        var marks = new MemoryStoreMarks();
        var opened = marks.Create();
        Assert.Equal(opened, HolderStore.Open(marks, opened));

        marks.Found = null;
        Assert.Throws<HolderDiskException>(() => HolderStore.Open(marks, opened));
        Assert.Null(marks.Found);

        Assert.Equal(HolderStore.Accept(marks), HolderStore.Open(marks, opened));
    }
}

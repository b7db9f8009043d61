using System.Runtime.CompilerServices;

namespace QuilActors.Protocols.Tests.Hypergraph;

public sealed class StoredArrayTests
{
    readonly MemoryPageFile _file = new();

    [Fact]
    public void An_unreferenced_array_frees_its_space()
    {
        Abandon();
        GC.Collect();
        GC.WaitForPendingFinalizers();
        Assert.Equal((1, 0L), (_file.Writes, _file.Bytes));
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    void Abandon() => _file.Store.Store<long>([1]);
}

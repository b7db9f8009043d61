using QuilActors.Protocols.Lookups;
using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Tests.Lookups;

public sealed class TableCacheTests
{
    static readonly PageTable Table = Build(1);

    [Theory]
    [InlineData(2, 99, 99, 99), InlineData(99, 2, 99, 99), InlineData(99, 99, 3, 99), InlineData(99, 99, 99, 3)]
    public void A_user_with_many_tables_evicts_only_their_own(int userTables, int userSize, int tables, int size)
    {
        var bytes = Table.Layout.TableBytes;
        var cache = new TableCache<string>(new(userTables, userSize * bytes, tables, size * bytes));
        for (var i = 0; i < 10; i++)
            cache.Put(Scope(i), Table, "state", i == 0 ? "ann" : "bob", default);
        Assert.Equal("0 8 9", string.Join(' ', Enumerable.Range(0, 10).Where(i => cache.Newest(Scope(i)) is not null)));
    }

    [Fact]
    public void A_superseded_table_serves_its_own_scope_until_it_expires()
    {
        var (cache, start) = (new TableCache<string>(new()), new Instant(0));
        cache.Put(Scope(0), Table, "old", "ann", start);
        cache.Put(Scope(0), Build(2), "new", "ann", start + TimeSpan.FromMinutes(5));
        Assert.Same(Table, cache.Use(Scope(0), Table.Layout.Id));
        Assert.Null(cache.Use(Scope(1), Table.Layout.Id));
        Assert.Equal("new", cache.Newest(Scope(0))?.State);
        cache.Expire(start + TimeSpan.FromMinutes(10));
        Assert.Null(cache.Use(Scope(0), Table.Layout.Id));
        Assert.False(cache.IsEmpty);
    }

    static LookupScope Scope(int number) => LookupScope.Parse($"urn:graph:{number}", null);

    static PageTable Build(byte value)
        => new(new PagePacking([new PageRecord(Bytes32.Zero, [value])]), static () => { });
}

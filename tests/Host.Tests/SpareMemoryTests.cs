namespace QuilActors.Host.Tests;

public sealed class SpareMemoryTests
{
    [Theory]
    [InlineData(10, 200, 0, true)]
    [InlineData(10, 200, 100, true)]
    [InlineData(10, 200, 160, true)]
    [InlineData(10, 200, 180, false)]
    [InlineData(10, 40, 30, false)]
    [InlineData(2_000, 200, 0, false)]
    [InlineData(10, 5_000, 0, false)]
    public void Memory_is_given_back_by_a_node_that_does_little_and_has_much_more_than_it_needs(
        long allocated, long committed, long kept, bool isDue)
        => Assert.Equal(isDue, SpareMemory.IsDue(allocated << 20, committed << 20, kept << 20));

    [Theory]
    [InlineData(23, 10, true)]
    [InlineData(22, 10, false)]
    [InlineData(117, 100, true)]
    [InlineData(116, 100, false)]
    [InlineData(256, 100, false)]
    public void The_oldest_generation_is_collected_early_when_it_has_grown_and_is_still_small(
        long bytes, long least, bool isDue)
        => Assert.Equal(isDue, SpareMemory.IsOldDue(bytes << 20, least << 20));
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Sandbox.Tests;

public sealed class EvictionTests
{
    readonly ManualTime _time = new();

    [Theory]
    [InlineData(InstancePool.CountMax, 1)]
    [InlineData(4, InstancePool.BytesMax / 4)]
    public void Idle_instances_are_bounded_by_count_size_and_age(int capacity, long bytes)
    {
        var (pool, key) = (new InstancePool(_time), new InstanceKey(this, false, 0));
        var instances = Enumerable.Range(0, capacity + 1).Select(_ => new MemoryStream()).ToList();
        instances.ForEach(instance => pool.Add(key, instance, bytes));
        Assert.Same(instances[0], Assert.Single(instances, instance => !instance.CanRead));
        Assert.Null(pool.Take(key with { Program = new() }));
        Assert.Same(instances[^1], pool.Take(key));
        _time.Now += InstancePool.IdleTimeMax;
        Assert.True(pool.Trim());
        Assert.Same(instances[^1], Assert.Single(instances, instance => instance.CanRead));
    }

    [Theory]
    [InlineData(ProgramCache.CountMax, 1)]
    [InlineData(4, ProgramCache.BytesMax / 4)]
    public void Programs_are_bounded_by_count_size_and_age(int capacity, long bytes)
    {
        var cache = new ProgramCache(_time);
        var ids = Enumerable.Range(0, capacity + 1).Select(id => JoinedHash.Of(BitConverter.GetBytes(id))).ToArray();
        foreach (var id in ids)
        {
            cache.Add(id, new SizedProgram(bytes));
            _time.Now += TimeSpan.FromSeconds(1);
        }
        cache.Find(ids[0]);
        cache.Trim();
        Assert.Equal(ids[1], Assert.Single(ids, id => cache.Find(id) is null));
        _time.Now += ProgramCache.IdleTimeMax;
        cache.Trim();
        Assert.All(ids, id => Assert.Null(cache.Find(id)));
    }

    sealed class ManualTime : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }

    sealed record SizedProgram(long Bytes) : IGuestProgram
    {
        public LoadedProgram Description => new(default, default, null);

        public GuestResult Run(CallRequest request, INodeChannel? node) => new(CallOutcome.Ok);
    }
}

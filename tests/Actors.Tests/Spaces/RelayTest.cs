using QuilActors.Actors.Files;
using QuilActors.Actors.Spaces;
using QuilActors.Actors.Tests.Os;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Spaces;
using QuilActors.TestKit;

namespace QuilActors.Actors.Tests.Spaces;

/// <summary>Three nodes in virtual time, with a relay and one space that has its entry 0.</summary>
public abstract class RelayTest
{
    protected const string Bucket = "relay";
    protected const int SpaceBytes = 1 << 20;

    private protected static readonly SpaceRelaySettings Settings = new(IsEnabled: true, IsOpen: true, SpaceBytes, 1);

    private protected VirtualFiles Net { get; } = new();

    private protected SampleSpace Space { get; } = SampleSpace.Named(Bucket, "club");

    private protected SpaceEntry Last { get; set; } = null!;

    protected void Run(Func<Task> test) => Net.Run(async () =>
    {
        await Net[0].AskAsync<BucketCreated>(new CreateBucket(Bucket));
        await SetQuotaAsync(1 << 30);
        await Net[0].AskAsync<BucketSet>(new SetRelay(Bucket, Settings));
        await AppendAsync(Space.Epoch(null));
        await test();
    });

    protected Task SetQuotaAsync(long bytes)
        => Net[0].AskAsync<QuotaSet>(new SetQuota(Bucket, new StorageQuota(Bucket, "bucket", Bucket, bytes)));

    /// <returns>The code of the refusal; empty for success.</returns>
    private protected async Task<string> CodeAsync(RelayRequest request, int node = 0)
        => (await Net[node].AskAsync(request) as RelayRefused)?.Code ?? "";

    private protected async Task<SpaceEntry> AppendAsync(SpaceEntry entry, int node = 0)
    {
        await Net[node].AskAsync<RelayDone>(Space.Append(entry));
        return Last = entry;
    }

    /// <summary>Two such entries fill the tail.</summary>
    protected async Task AppendDataAsync(int count, int bytes = 9_000)
    {
        for (var index = 0; index < count; index++)
            await AppendAsync(Space.Data(Last, "data", bytes: bytes), index % 3);
    }

    private protected Task<RelayPage> ReadAsync(long from = 0, int node = 1)
        => Net[node].AskAsync<RelayPage>(Space.Read(from));

    protected async Task<string> PositionsAsync(long from = 0)
        => string.Join(' ', (await ReadAsync(from)).Entries.Select(static bytes => SpaceEntry.Decode(bytes)!.Position));

    private protected async Task<IReadOnlyList<ObjectInfo>> StoredAsync(string prefix = "")
        => (await Net[1].AskAsync<ObjectPage>(new ListObjects(Bucket, prefix, "", "", 1_000))).Items;

    protected Task SweepAsync(int node = 2) => Net[node].AskAsync<RelayDone>(new SweepSpaces(Bucket));

    /// <summary>Sets all wall clocks forward.</summary>
    protected void LetPass(TimeSpan time)
    {
        for (var node = 0; node < 3; node++)
            Net[node].ClockOffset += time;
    }
}

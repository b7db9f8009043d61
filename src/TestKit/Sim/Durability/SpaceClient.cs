using QuilActors.Actors.Contracts;
using QuilActors.Actors.Files;
using QuilActors.Actors.Spaces;
using QuilActors.Protocols.Files.Buckets;
using QuilActors.Protocols.Files.Quotas;
using QuilActors.Protocols.Spaces;
using QuilActors.Protocols.Wire;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>A space's untrimmed entries, and the last page that had some of them.</summary>
sealed record SpaceLog(RelayPage Page, List<SpaceEntry> Entries)
{
    public SpaceEntry Last => Entries[^1];
}

/// <summary>Enables a relay and reads its spaces, through simulated nodes.</summary>
sealed class SpaceClient(Cluster cluster)
{
    public const string Bucket = "spaces";

    public async Task<bool> EnableAsync(SimNode node)
    {
        var settings = new SpaceRelaySettings(IsEnabled: true, IsOpen: true, SpaceRelaySettings.SpaceBytesDefault, 1);
        var quota = new StorageQuota(Bucket, "bucket", Bucket, 1 << 30);
        return await cluster.FilesAsync(node, new CreateBucket(Bucket))
                is BucketCreated or FilesFailed { Error: FilesError.BucketAlreadyOwned }
            && await cluster.FilesAsync(node, new SetQuota(Bucket, quota)) is QuotaSet
            && await cluster.FilesAsync(node, new SetRelay(Bucket, settings)) is BucketSet;
    }

    /// <returns>A <see cref="SpaceLog"/>, or the answer that ended the reading.</returns>
    public async Task<object?> ReadAsync(SimNode node, SampleSpace space)
    {
        var entries = new List<SpaceEntry>();
        while (true)
        {
            var answer = await cluster.FilesAsync(node, space.Read(entries is [.., var last] ? last.Position + 1 : 0));
            if (answer is not RelayPage page)
                return answer;
            entries.AddRange(page.Entries.Select(static bytes => SpaceEntry.Decode(bytes)!));
            if (entries[^1].Position + 1 >= page.End)
                return new SpaceLog(page, entries);
        }
    }

    public Task<object?> ReadPartAsync(SimNode node, SampleSpace space, Bytes32 hash)
        => cluster.FilesAsync(node, new ReadPart(Bucket, space.Id, hash));
}

using QuilActors.Actors.Shards;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Files;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Files;

/// <summary>One page of <c>quil fs check</c>: has the blocks of some object versions verified and repaired. A page may
/// end inside a large object.</summary>
static class ObjectCheck
{
    const int VersionsMax = 256, ReadsMax = 16;
    const long BytesMax = 32 << 20;

    /// <summary>Reads the catalogue before it first waits.</summary>
    public static async Task<FilesResult<CheckPage>> RunAsync(
        ShardClient shards, ObjectCatalog catalog, CheckRequest request)
    {
        var blocks = new List<Block>();
        var page = Plan(catalog, request, blocks);
        var answer = await shards.AskAsync(
            new CheckBlobs([.. blocks.Select(static block => block.Hash).OfType<Bytes32>()]), Deadlines.Files);
        if (!answer.IsOk)
            return answer.Failure;
        var found = answer.Value;
        found = found with { Missing = [.. found.Missing, .. await UnreadableAsync(shards, found.Striped)] };
        return page with
        {
            Items = [.. blocks.GroupBy(block => (block.Key, block.Version, State: StateOf(block.Hash, found)))
                .Where(static group => group.Key.State is not null)
                .Select(group => new DamageView(request.Bucket, group.Key.Key, group.Key.Version,
                    group.Key.State!.Value, [.. group.Select(static block => block.Number)]))],
        };
    }

    // A striped block is never reported as lost, because its holders may return.
    static async Task<List<Bytes32>> UnreadableAsync(ShardClient shards, IReadOnlyList<Bytes32> striped)
    {
        var unreadable = new List<Bytes32>();
        foreach (var hashes in striped.Chunk(ReadsMax))
        {
            var answers = await Task.WhenAll(
                hashes.Select(hash => shards.AskAsync(new ReadBlob(hash), Deadlines.Files)));
            unreadable.AddRange(hashes.Where((_, i) => !answers[i].IsOk));
        }
        return unreadable;
    }

    static CheckPage Plan(ObjectCatalog catalog, CheckRequest request, List<Block> blocks)
    {
        var listed = catalog.ListVersions(request.Bucket, request.Prefix ?? "", "",
            (request.AfterKey ?? "", request.AfterVersion ?? ""), VersionsMax, []);
        var (objects, bytes, next) = (0, 0L, request);
        foreach (var file in listed.Versions.Select(static row => row.File))
        {
            var info = ObjectInfos.Of(file, catalog.RulesOf(request.Bucket), withParts: false);
            var address = file.Address.ToString();
            for (var number = address == request.File ? request.Block : 0; number < info.BlockCount; number++)
            {
                if (bytes >= BytesMax || blocks.Count >= BatchPage.FetchedBlobsMax)
                    return new(objects, blocks.Count, bytes, [], next with { File = address, Block = number });
                var isKnown = catalog.TryGetBlock(file, number, out var block);
                blocks.Add(new Block(info.Key, info.Version, number, isKnown ? block.Body.Hash : null));
                bytes += isKnown ? block.Body.Size : 0;
            }
            objects += file.IsMarker ? 0 : 1;
            next = new CheckRequest(request.Bucket, request.Prefix, info.Key, file.VersionId);
        }
        return new CheckPage(objects, blocks.Count, bytes, [], listed.IsTruncated ? next : null);
    }

    static DamageState? StateOf(Bytes32? block, BlobsChecked found)
        => block is not { } hash || found.Missing.Contains(hash) ? DamageState.Missing
            : found.Lost.Contains(hash) ? DamageState.Lost
            : found.Repaired.Contains(hash) ? DamageState.Repaired
            : null;

    /// <param name="Hash">Null if the shards lack the block's atom.</param>
    sealed record Block(string Key, string? Version, uint Number, Bytes32? Hash);
}

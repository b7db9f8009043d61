using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <param name="Stripes">The confirmed stripes.</param>
/// <param name="Unread">Blocks that were left out because they could not be read.</param>
/// <param name="WaitsFor">What is missing to write the other stripes; null if all were written.</param>
sealed record StripesWritten(IReadOnlyList<Stripe> Stripes, IReadOnlyList<BlobRef> Unread, Shortfall? WaitsFor);

/// <summary>Writes a batch of new stripes. A majority has the result of each step before the next begins: the blocks'
/// atoms, the stripes, the pieces, the holders registers, and last the marks that let members release the blocks.
/// </summary>
sealed class StripeWriter(IStewardPorts ports, HolderRoster roster)
{
    const int ReadsMax = 16;

    /// <param name="groups">The blocks of each stripe.</param>
    /// <param name="read">Gives a block's bytes, or none.</param>
    public async Task<StripesWritten> WriteAsync(ErasureCode code, IEnumerable<IReadOnlyList<BlobRef>> groups,
        PiecePurpose purpose, Func<BlobRef, Task<ReadOnlyMemory<byte>>> read)
    {
        var (placement, uploads, unread) = (roster.NewPlacement(), new List<StripeUpload>(), new List<BlobRef>());
        var order = purpose == PiecePurpose.RecoveryPoint ? 0 : await ports.QueryAsync(known => known.HighestOrder + 1);
        Shortfall? waitsFor = null;
        foreach (var group in groups)
        {
            var length = code.PieceLength(group.Sum(static block => block.Size));
            if (placement.TakeAll(code, length, purpose) is not { } targets)
            {
                waitsFor ??= placement.Shortage(code, length, [], purpose);
                continue;
            }
            var blocks = await ReadAsync(group, read, unread);
            var blank = new Stripe(ports.RandomId(), order, code.K, 0, [], [.. blocks.Select(static one => one.Blob)]);
            if (blocks.Count > 0)
                uploads.Add(
                    StripeUpload.Create(blank, ports.MaskOf(blank.Id), blocks.ConvertAll(b => b.Bytes), targets));
        }
        var stripes = uploads.Count == 0 ? [] : await CommitAsync(uploads, purpose);
        if (uploads.Find(static upload => !upload.IsComplete) is { } failed)
            waitsFor = failed.Shortage(roster.NewPlacement(), purpose) ?? new("holders that accept pieces");
        return new StripesWritten(stripes, unread, waitsFor);
    }

    static async Task<List<(BlobRef Blob, ReadOnlyMemory<byte> Bytes)>> ReadAsync(
        IEnumerable<BlobRef> group, Func<BlobRef, Task<ReadOnlyMemory<byte>>> read, List<BlobRef> unread)
    {
        var blocks = new List<(BlobRef, ReadOnlyMemory<byte>)>();
        // Each failure may be a timeout, so many of them end the batch.
        foreach (var some in group.Chunk(ReadsMax).TakeWhile(_ => unread.Count < ReadsMax))
        {
            foreach (var (blob, bytes) in some.Zip(await Task.WhenAll(some.Select(read))))
            {
                if (bytes.Length == blob.Size) blocks.Add((blob, bytes));
                else unread.Add(blob);
            }
        }
        return blocks;
    }

    async Task<Stripe[]> CommitAsync(List<StripeUpload> uploads, PiecePurpose purpose)
    {
        // Otherwise another steward could see a stripe without its blocks, and take them for deleted.
        await ports.ReplicateAsync();
        // Stripes precede their pieces, so a steward that has caught up knows the stripe of every listed piece.
        await ports.WriteAsync([.. uploads.Select(static upload => StorageAtoms.AddStripe(upload.Stripe))]);
        await new PieceUploader(ports, roster).StoreAsync(uploads, purpose);
        Stripe[] stripes = [.. uploads.Where(static upload => upload.IsComplete)
            .Select(static upload => upload.Stripe with { Holders = upload.Holders })];
        await ports.WriteAsync(
            [.. stripes.Select(static stripe => StorageAtoms.SetHolders(stripe.Id, stripe.Holders!))]);
        await ports.WriteAsync(
            await ports.QueryAsync(catalog => stripes.SelectMany(stripe => catalog.MarksOf(stripe.Id)).ToArray()));
        return stripes;
    }
}

using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Stores a batch of pieces with one amendment per holder, and replaces the holders that fail.</summary>
sealed class PieceUploader(IStewardPorts ports, HolderRoster roster)
{
    const int AttemptsMax = 3;

    readonly HolderCalls _calls = new(ports);

    public async Task StoreAsync(IReadOnlyList<StripeUpload> uploads, PiecePurpose purpose)
    {
        for (var attempt = 1; !await TryStoreAsync(uploads) && attempt < AttemptsMax; attempt++)
        {
            var placement = roster.NewPlacement();
            foreach (var upload in uploads)
                upload.Assign(placement, purpose);
        }
        foreach (var upload in uploads)
            upload.Targets.Clear();
    }

    async Task<bool> TryStoreAsync(IReadOnlyList<StripeUpload> uploads)
    {
        var batches = uploads
            .SelectMany(upload => upload.Targets.Keys.Where(upload.Pieces.ContainsKey).Select(index => (upload, index)))
            .GroupBy(piece => roster.Find(piece.upload.Targets[piece.index])!).ToList();
        var start = ports.Steady;
        var results = await Task.WhenAll(batches.Select(async batch => (Batch: batch,
            IsStored: await _calls.StoreAsync(batch.Key,
                [.. batch
                    .Select(static piece => (piece.upload.EntryOf(piece.index), piece.upload.Pieces[piece.index]))]),
            Time: ports.Steady - start)));
        var stored = Array.FindAll(results, static result => result.IsStored);
        foreach (var (upload, index) in stored.SelectMany(static result => result.Batch))
            upload.OnStored(index);
        HolderRoster.CompareSpeeds([.. stored.Select(static one => (one.Batch.Key, one.Time / one.Batch.Count()))]);
        return stored.Length == results.Length;
    }
}

using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Rebuilds and moves the pieces of existing stripes. It only adds copies and updates holders registers; the
/// <see cref="PieceCollector"/> drops the old copies. Each step returns whether there was work.</summary>
sealed class PieceMover(IStewardPorts ports, StripeSurvey survey, TransferBudget budget)
{
    readonly HolderCalls _calls = new(ports);

    HolderRoster Roster => survey.Roster;

    public async Task<bool> CorrectAsync()
    {
        var ids = survey.Backlog.Corrections.Peek(8 * StripeSurvey.PageStripes);
        await ports.WriteAsync([.. (await survey.AssessAsync(ids)).Where(static state => state.NeedsCorrection)
            .Select(static state => StorageAtoms.SetHolders(state.Stripe.Id, state.Locations))]);
        return ids.Length > 0;
    }

    public Task<bool> RepairAsync() => RunAsync(survey.Backlog.Repairs, PiecePurpose.Repair);

    public Task<bool> MoveAsync() => RunAsync(survey.Backlog.Moves, PiecePurpose.Relocation);

    /// <summary>Copies pieces to the targets that were chosen for them.</summary>
    public async Task CopyAsync(IReadOnlyList<StripeUpload> uploads)
    {
        await FetchAsync(uploads.SelectMany(upload => upload.Targets.Keys.Select(index => (upload, index))));
        await StoreAsync(uploads, PiecePurpose.Relocation);
    }

    async Task<bool> RunAsync(WorkQueue queue, PiecePurpose purpose)
    {
        if (!budget.HasBytes || queue.Peek(StripeSurvey.PageStripes) is not { Length: > 0 } ids)
            return false;
        var uploads = Plan(await survey.AssessAsync(ids), purpose);
        await (purpose == PiecePurpose.Repair ? RebuildAsync(uploads) : CopyAsync(uploads));
        var placement = Roster.NewPlacement();
        foreach (var upload in uploads.Where(static upload => !upload.IsComplete))
            queue.Defer(upload.Stripe.Id,
                upload.Shortage(placement, purpose) ?? new("holders that transfer its pieces"));
        return true;
    }

    List<StripeUpload> Plan(StripeAssessment[] stripes, PiecePurpose purpose)
    {
        var (placement, uploads) = (Roster.NewPlacement(), new List<StripeUpload>());
        var isRepair = purpose == PiecePurpose.Repair;
        foreach (var state in stripes.TakeWhile(_ => budget.HasBytes))
        {
            var upload = new StripeUpload(state.Stripe, state.Locations, isRepair ? state.ToRebuild : state.Misplaced);
            upload.Assign(placement, purpose);
            uploads.Add(upload);
            if (upload.Targets.Count is > 0 and var count)
                budget.Spend((long)state.Stripe.PieceLength * (count + (isRepair ? state.Stripe.K : count)));
        }
        return uploads;
    }

    /// <summary>A source that fails changes its holder's state, so the next round tries again with others.</summary>
    async Task RebuildAsync(List<StripeUpload> uploads)
    {
        await FetchAsync(uploads.Where(static upload => upload.Targets.Count > 0)
            .SelectMany(upload => SourcesOf(upload).Select(index => (upload, index))));
        uploads.ForEach(upload => upload.Rebuild(ports.MaskOf(upload.Stripe.Id)));
        await StoreAsync(uploads, PiecePurpose.Repair);
    }

    IEnumerable<int> SourcesOf(StripeUpload upload) => upload.Holders.Select(Roster.Find).Index()
        .Where(one => one.Item?.Serves(upload.Stripe.Roots[one.Index]) == true)
        .OrderBy(static one => one.Item!.Describe().Condition).Take(upload.Stripe.K).Select(static one => one.Index);

    async Task FetchAsync(IEnumerable<(StripeUpload Upload, int Index)> pieces)
    {
        var batches = pieces.GroupBy(static piece => piece.Upload.Holders[piece.Index]).ToList();
        var results = await Task.WhenAll(batches.Select(async batch =>
        {
            var contents = new ReadOnlyMemory<byte>[batch.Count()];
            await _calls.ReadAsync(Roster.Find(batch.Key)!, [.. batch.Select(one => one.Upload.EntryOf(one.Index))],
                (position, bytes) => contents[position] = bytes);
            return batch.Zip(contents).Where(static pair => !pair.Second.IsEmpty);
        }));
        foreach (var ((upload, index), bytes) in results.SelectMany(static read => read))
            upload.Pieces[index] = bytes;
    }

    async Task StoreAsync(IReadOnlyList<StripeUpload> uploads, PiecePurpose purpose)
    {
        await new PieceUploader(ports, Roster).StoreAsync(uploads, purpose);
        await ports.WriteAsync([.. uploads.Where(static upload => !upload.Holders.SequenceEqual(upload.Stripe.Holders!))
            .Select(static upload => StorageAtoms.SetHolders(upload.Stripe.Id, upload.Holders))]);
    }
}

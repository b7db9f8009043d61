using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Moves pieces from full holders to emptier ones while new stripes find too few holders with room.</summary>
sealed class Rebalancer(IStewardPorts ports, StripeSurvey survey, PieceMover mover, TransferBudget budget)
{
    Bytes32? _cursor;

    /// <summary>Stripes examined since the last move. After a whole pass, only a change of the holders can help.
    /// </summary>
    long _examined;
    (Bytes32 Key, string? Zone, bool IsFull)[] _holders = [];

    /// <summary>An estimate of the moves that the unstriped blocks need; 0 if moves would not help.</summary>
    public long PiecesToMove(ErasureCode code)
    {
        var (placement, piece) = (survey.Roster.NewPlacement(), ports.Tuning.PieceBytes);
        (var before, _holders) = (_holders, [.. survey.Roster.All.Where(static holder => holder.Space.TakesPieces)
            .Select(holder => (holder.Key, holder.Record.Zone, placement.RoomOf(holder.Key) < piece))]);
        if (!before.SequenceEqual(_holders))
            _examined = 0;
        var full = _holders.Count(static holder => holder.IsFull);
        if (_examined >= survey.Catalog.Stripes || _holders.Length <= code.N || full == 0)
            return 0;
        var stripes = Math.Min(survey.Roster.Capacity(code).Free, survey.Catalog.UnstripedBytes + (code.K * piece) - 1)
            / (code.K * piece);
        return stripes * Math.Max(1, code.N - (_holders.Length - full));
    }

    /// <returns>Whether there was work.</returns>
    public async Task<bool> RunAsync(ErasureCode code)
    {
        if (!budget.HasBytes || PiecesToMove(code) == 0)
            return false;
        var after = _cursor;
        var ids = await ports.QueryAsync(catalog
            => catalog.Stripes(after).Take(StripeSurvey.PageStripes).Select(static stripe => stripe.Id).ToArray());
        var placement = survey.Roster.NewPlacement();
        StripeUpload[] uploads = [.. (await survey.AssessAsync(ids)).TakeWhile(_ => budget.HasBytes)
            .Select(state => Plan(state, placement)).OfType<StripeUpload>()];
        await mover.CopyAsync(uploads);
        _cursor = ids.Length < StripeSurvey.PageStripes ? null : ids[^1];
        _examined = uploads.Any(static upload => upload.IsComplete) ? 0 : _examined + ids.Length;
        return true;
    }

    StripeUpload? Plan(StripeAssessment state, PiecePlacement placement)
    {
        var (stripe, at) = (state.Stripe, state.Locations);
        var donors = state.Available.Where(index => _holders.Any(holder => holder.IsFull && holder.Key == at[index]));
        foreach (var index in donors.OrderBy(index => placement.RoomOf(at[index])))
        {
            var upload = new StripeUpload(stripe, at, [index]);
            if (placement.TakeEmptier(stripe.Code, stripe.PieceLength, upload.Occupied, at[index]) is not { } target)
                continue;
            upload.Targets[index] = target;
            budget.Spend(2L * stripe.PieceLength);
            return upload;
        }
        return null;
    }
}

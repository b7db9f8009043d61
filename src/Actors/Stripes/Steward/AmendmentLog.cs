using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Writes each <see cref="AmendmentIntent"/>, and compares piece lists with them. Calls for different holders
/// may run in parallel.</summary>
sealed class AmendmentLog(IStewardPorts ports)
{
    /// <summary>A network that began at a lower level may have amended lists without an intent.</summary>
    bool IsComplete => ports.Level.First >= ChainLevel.Safety;

    /// <summary>Updates <see cref="HolderMonitor.Checked"/>. A foreign list is checked each time, since an operator may
    /// have adopted it through another member.</summary>
    public async Task CheckAsync(HolderMonitor holder)
    {
        var list = holder.Pieces.Deal.Manifest;
        if (holder.Checked.List == list && holder.Checked.Origin != ListOrigin.Foreign)
            return;
        var origin = await OriginAsync(holder);
        if (origin != ListOrigin.Own)
        {
            await ports.SyncAsync();
            origin = await OriginAsync(holder);
        }
        // A thief of a replaced key must not be able to make the members read-only.
        var isProof = holder.Pieces.Deal.KeyEpoch == ports.Holders.KeyEpoch;
        holder.Checked = (list, origin == ListOrigin.Foreign && !isProof ? ListOrigin.Unverified : origin);
    }

    /// <returns>False if the holder's list is foreign, and must not be amended.</returns>
    public async Task<bool> TryRecordAsync(HolderMonitor holder, PieceChanges changes)
    {
        await CheckAsync(holder);
        if (holder.Checked.Origin == ListOrigin.Foreign)
            return false;
        var intents = await IntentsAsync(holder);
        var isFirst = !IsComplete && intents.Length == 0;
        if (isFirst && holder.MayBeAhead)
            return true;
        // Just after an upgrade, another steward may not know yet that it has to record its amendments.
        var intent = AmendmentIntent.Next(holder.Key, ports.Key, intents, holder.Pieces.Deal, changes);
        await ports.WriteAsync(StorageAtoms.SetIntent(intent with { IsProvisional = isFirst }));
        return true;
    }

    /// <summary>Accepts the holder's list as this network's own, or whichever it returns with if it is absent.
    /// </summary>
    public async Task AdoptAsync(HolderMonitor holder)
    {
        if (await IntentsAsync(holder) is var intents && (IsComplete || intents.Length > 0))
        {
            var intent = AmendmentIntent.Adopt(holder.Key, ports.Key, intents, holder.Pieces.Deal);
            await ports.WriteAsync(StorageAtoms.SetIntent(intent with { IsProvisional = !holder.IsReachable }));
        }
    }

    /// <summary>The members that an operator gave up may have used holders that these members add only later.</summary>
    Task<ListOrigin> OriginAsync(HolderMonitor holder)
    {
        var (key, list) = (holder.Key, holder.Pieces.Deal.Manifest);
        return ports.QueryAsync(catalog => AmendmentIntent.OriginOf(
            list, catalog.IntentsOf(key), ports.AccountEpoch, IsComplete && !catalog.WasFenced));
    }

    Task<AmendmentIntent[]> IntentsAsync(HolderMonitor holder)
        => ports.QueryAsync(catalog => catalog.IntentsOf(holder.Key));
}

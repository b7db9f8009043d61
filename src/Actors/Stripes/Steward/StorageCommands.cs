using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Executes a <see cref="StorageCommand"/>. Changes are written by this member, and only what concerns the
/// health of holders and stripes goes to the steward.</summary>
sealed class StorageCommands(StorageScope scope, NodeStewardPorts ports, StewardDirectory directory)
{
    const int UnreadableObjectsMax = 1_000;

    public async Task<object> RunAsync(StorageCommand command)
    {
        try
        {
            if (command is GetStorageStatus)
                return await StatusAsync(StewardOrders.None);
            await ports.SyncAsync();
            var catalog = await ports.QueryAsync(CatalogSummary.Of);
            return command switch
            {
                not (AddHolder or CheckStorage) when catalog.Fence is { } fence
                    => new StorageRefused(StorageRefusal.Conflict, fence.Message),
                AddHolder add => await AddAsync(catalog, add),
                SetStorageCode set => await SetCodeAsync(catalog, set.Code),
                DrainHolder drain
                    => await WithHolderAsync(catalog, drain.Holder, holder => DrainAsync(catalog, holder)),
                RemoveHolder remove
                    => await WithHolderAsync(catalog, remove.Holder,
                        holder => RemoveAsync(catalog, holder, remove.Force)),
                CheckStorage check => await CheckAsync(catalog, check.ReadsAll),
                _ => StorageStatusBuilder.Merge(catalog, (await OrderAsync(StewardOrders.DropUnknown)).Status),
            };
        }
        catch (StorageUnavailableException e)
        {
            return new StorageRefused(StorageRefusal.Unavailable, e.Message);
        }
    }

    static async Task<object> WithHolderAsync(CatalogSummary catalog, string text, Func<HolderRecord, Task<object>> run)
        => StorageChangeRules.Matching(catalog.Holders, text) switch
        {
            [var holder] => await run(holder),
            [] => new StorageRefused(StorageRefusal.NotFound,
                $"there is no holder '{text}'; see `quil storage status`"),
            var several => new StorageRefused(StorageRefusal.Conflict, $"several holders are named '{text}'; give one "
                + $"of their keys: {string.Join(", ", several.Select(static holder => holder.Key))}"),
        };

    async Task<StorageStatusView> StatusAsync(StewardOrders orders)
    {
        var report = await directory.AskAsync(orders);
        if (report is null && orders != StewardOrders.None)
            report = await directory.AskAsync(StewardOrders.None);
        var catalog = await ports.QueryAsync(CatalogSummary.Of);
        var status = StorageStatusBuilder.Merge(catalog, (report ?? StewardReport.Idle).Status);
        return status with { Market = catalog.Market?.ToView(scope.Account, status.Market) };
    }

    async Task<StewardReport> OrderAsync(StewardOrders orders) => await directory.AskAsync(orders) switch
    {
        { Status.Steward: not null } report => report,
        { Status.Problems: [var problem, ..] } => throw new StorageUnavailableException(problem),
        _ => throw new StorageUnavailableException("the steward did not answer in time; try again"),
    };

    async Task<object> ChangeAsync(string? objection, IReadOnlyList<OpBody> ops)
    {
        if (objection is not null)
            return new StorageRefused(StorageRefusal.Conflict, objection);
        await ports.WriteAsync(ops);
        return await StatusAsync(StewardOrders.Survey);
    }

    async Task<object> SetCodeAsync(CatalogSummary catalog, string text) => ErasureCode.TryParse(text, out var code)
        && (code != ErasureCode.Single || await HoldsAloneAsync(catalog))
        ? await ChangeAsync(
            code == ErasureCode.Single && ports.Level.Now < ChainLevel.Defaults ? "run `quil upgrade finish` first"
                : catalog.Rents ? null : StorageChangeRules.CheckCode(catalog.Holders, code),
            StorageAtoms.SetCode(code))
        : new StorageRefused(StorageRefusal.Invalid, $"'{text}' is not valid: {ErasureCode.Rule}");

    /// <summary>A stripe without a spare piece is then as safe as a block on that member.</summary>
    async Task<bool> HoldsAloneAsync(CatalogSummary catalog)
        => catalog.Holders.Where(static one => !one.IsRented).ToList() is [var only]
            && (await directory.MembersAsync()).CurrentKeys.SequenceEqual([only.Key]);

    async Task<object> AddAsync(CatalogSummary catalog, AddHolder add)
    {
        if (await ResolveAsync(catalog, add.Address.Trim()) is not { } found)
        {
            return new StorageRefused(StorageRefusal.Invalid, $"'{add.Address}' is not a holder's address or a known "
                + "name; use the whole address that the holder prints, such as /ip4/192.0.2.7/tcp/8670/p2p/12D3Koo...");
        }
        var known = catalog.Holders.FirstOrDefault(holder => holder.Key == found.Key);
        var record = new HolderRecord(found.Key, add.Name?.Trim() ?? known?.Name ?? found.Name, found.Addresses,
            (add.Zone?.Trim() ?? known?.Zone) is { Length: > 0 } zone ? zone : null, add.SizeBytes ?? known?.SizeBytes);
        record = record with { IsRented = known is { IsRented: true } };
        if (StorageChangeRules.CheckValues(record) is { } invalid)
            return new StorageRefused(StorageRefusal.Invalid, invalid);
        var objection = StorageChangeRules.CheckHolder(catalog, record);
        if (objection is null && known?.Addresses.SequenceEqual(record.Addresses) != true
            && (await ports.Holders.StatusAsync(record)).Failure is { } failure)
        {
            return failure.Fault == HolderFault.Unreachable
                ? new StorageRefused(StorageRefusal.Unavailable,
                    $"{add.Address} was not added: {failure.Reason}; check that it runs and that this node reaches it")
                : new StorageRefused(StorageRefusal.Conflict, $"{add.Address} was not added: {failure.Reason}");
        }
        return await ChangeAsync(objection, StorageAtoms.SetHolder(record));
    }

    async Task<HolderRecord?> ResolveAsync(CatalogSummary catalog, string text)
    {
        if (HolderAddress.Parse(text) is { } address)
            return new HolderRecord(address.Key, StorageChangeRules.FreeName(catalog.Holders), address.Addresses);
        if (StorageChangeRules.Matching(catalog.Holders, text) is [var known])
            return known;
        var members = (await directory.MembersAsync()).CurrentKeys
            .Select(key => new HolderRecord(key, ports.NameOf(key), []));
        return StorageChangeRules.Matching(members, text).FirstOrDefault();
    }

    Task<object> DrainAsync(CatalogSummary catalog, HolderRecord holder) => ChangeAsync(
        StorageChangeRules.CheckDrain(catalog, holder),
        StorageAtoms.SetHolder(holder with { State = HolderState.Draining }));

    async Task<object> RemoveAsync(CatalogSummary catalog, HolderRecord holder, bool force)
    {
        if (holder.IsRented)
        {
            return new StorageRefused(StorageRefusal.Conflict, $"{holder.Name} is rented; after `quil storage drain "
                + $"{holder.Name}` its deal is ended and it is removed automatically");
        }
        var status = force ? null
            : StorageStatusBuilder.Merge(catalog, (await OrderAsync(StewardOrders.Survey)).Status);
        return await ChangeAsync(status is null ? null : StorageChangeRules.CheckRemoval(status, holder.Key),
            [StorageAtoms.RemoveHolder(holder.Key)]);
    }

    async Task<StorageCheckView> CheckAsync(CatalogSummary catalog, bool readsAll)
    {
        var report = await OrderAsync(readsAll ? StewardOrders.Audit | StewardOrders.VerifyAll : StewardOrders.Audit);
        var objects = new HashSet<UnreadableObjectView>();
        foreach (var stripe in report.Unreadable.TakeWhile(_ => objects.Count <= UnreadableObjectsMax))
            objects.UnionWith(await scope.QueryAsync((stripes, atoms) => StripeObjects.Of(stripe, stripes, atoms)));
        return new StorageCheckView(StorageStatusBuilder.Merge(catalog, report.Status),
            [.. objects.OrderBy(static one => $"{one.Bucket}/{one.Key}", StringComparer.Ordinal)
                .Take(UnreadableObjectsMax)],
            objects.Count > UnreadableObjectsMax || report.Unreadable.Count < report.Status.UnreadableStripes);
    }
}

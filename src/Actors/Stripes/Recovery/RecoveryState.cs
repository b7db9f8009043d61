using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Os.Services;
using QuilActors.Protocols.Stripes;

namespace QuilActors.Actors.Stripes;

/// <summary>Compares what the holders and the members know of an account's recovery points.</summary>
sealed record RecoveryState(NodePorts Ports, HeaderSurvey Survey, ErasureCode? Code, IReadOnlyList<StoragePin> Pins)
{
    uint Epoch => Ports.Genesis.AccountEpoch;

    /// <summary>The newest header, if these members completed it.</summary>
    public RecoveryHeader? Current
        => Survey.Newest is { } newest && RecoveryPins.IsCurrent(newest, Epoch, Pins) ? newest : null;

    MarketChoice? Market { get; init; }

    AccountFence? Fence { get; init; }

    public static RecoveryCipher CipherOf(NodePorts ports) => new(ports.ClusterKey.Span, ports.RandomBytes.Invoke);

    public static async Task<RecoveryState> ReadAsync(StorageScope scope)
    {
        await scope.SyncAsync();
        var survey = await HeaderSurvey.TakeAsync(
            scope.Holders, CipherOf(scope.Ports), await scope.QueryAsync(static catalog => catalog.Holders));
        await scope.SyncAsync();
        return await scope.QueryAsync(catalog => new RecoveryState(scope.Ports, survey, catalog.Code, catalog.Pins)
        {
            Market = catalog.Market,
            Fence = catalog.Fence,
        });
    }

    /// <summary>Why no recovery point can be made now; null if one can.</summary>
    public RecoveryException? Obstacle(bool force = false)
    {
        if (Survey.Epoch > Epoch)
        {
            return new(RecoveryFault.Conflict,
                $"this home is superseded: the account was restored elsewhere (account epoch {Survey.Epoch})",
                "use the restored home; holders accept no changes from this one");
        }
        if (!force && Survey.Newest is { } newest && RecoveryPins.IsAhead(newest, Epoch, Pins))
        {
            return new(RecoveryFault.Conflict,
                $"the holders have recovery point {newest.Point.Number}, which is newer than the members' data",
                "get it back with `quil account restore`, or replace it with `quil account backup --force`");
        }
        if (Fence is { } fence)
            return new(RecoveryFault.Conflict, fence.Reason, fence.Remedy);
        if (Code is not { } code || Survey.Answers.Count == 0)
        {
            return new(RecoveryFault.Conflict, "recovery points need holders and an erasure code",
                Market is null ? "run `quil storage add ADDRESS` for each holder, then `quil storage code K/N`"
                : Code is null ? "run `quil storage code K/N`" : "wait until the first deals are open");
        }
        return Shortfall(Survey.Reached.Count(), code, Survey.Answers.Count);
    }

    public static RecoveryException? Shortfall(int reached, ErasureCode code, int holders)
        => RecoveryHeader.QuorumOf(code, holders) is var quorum && reached >= quorum ? null
            : new(RecoveryFault.Unavailable, $"a recovery point needs {quorum} holders, but reaches only {reached}",
                "start the others, or remove lost ones with `quil storage rm`");

    /// <param name="failure">Why this member's last attempt failed.</param>
    public AccountStatusView ToView(AccountKey key, string? failure)
        => new(new Account(Ports.Genesis.FirstFilter, Ports.ClusterKey).Number, key.PublicKey, Epoch)
        {
            IsSuperseded = Survey.Epoch > Epoch || Fence is { IsSuperseded: true },
            RecoveryPoint = Survey.Newest?.Point,
            Holders = Survey.Answers.Count,
            RestoreFrom = [.. Survey.Current.SelectMany(static holder => holder.Addresses.Take(1))],
            Market = Market?.ToView(key.PublicKey, Ports.Feed.Storage.Market),
            Problems = [.. Problems(failure)],
        };

    IEnumerable<string> Problems(string? failure)
    {
        if (Obstacle() is { } obstacle)
            yield return $"{obstacle.Message}; {obstacle.Hint}";
        else if (failure is not null)
            yield return $"the last attempt to make a recovery point failed: {failure}";
        else if (Survey.Newest is null)
            yield return "there is no recovery point yet; `quil account backup` makes one now";
        var members = Survey.Answers.Count(static one => one.Holder.Addresses.Count == 0);
        if (members > Code?.Parity)
        {
            yield return $"{members} holders are members, which is more than {Code} can lose, so the phrase may not "
                + "restore the account without them; add other holders and drain these";
        }
        if (Survey.Newest?.Point.OmittedObjects is > 0 and var omitted)
            yield return $"objects that the recovery point lacks because they were not on holders: {omitted}; "
                + "see `quil storage status`";
    }
}

using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Compares what the holders and the members know of an account's recovery points.</summary>
sealed record RecoveryState(NodePorts Ports, HeaderSurvey Survey, ErasureCode? Code, IReadOnlyList<StoragePin> Pins)
{
    const int ProbedAtOnce = 4;

    uint Epoch => Ports.Genesis.AccountEpoch;

    /// <summary>The newest header, if these members completed it with their current key.</summary>
    public RecoveryHeader? Current => Survey.Newest is { } newest && newest.KeyEpoch == Ports.Keys.Current.Epoch
        && RecoveryPins.IsCurrent(newest, Epoch, Pins) ? newest : null;

    public IReadOnlyList<HolderRecord> Holders => [.. Survey.HoldersWhere(static _ => true)];

    /// <summary>The header that all holders should have; null unless these members may write it.</summary>
    public RecoveryHeader? Renewal
        => Last is not null && Survey.Newest!.Epoch == Epoch && Obstacle() is null ? Survey.Newest.For(Holders) : null;

    /// <summary>Too few holders serve the last segment of the newest recovery point, or of one it extends.</summary>
    public bool IsUnreadable { get; private init; }

    public RecoveryReadiness Phrase
        => new([.. Holders.Where(IsSpare).Select(static holder => holder.Key)], PhraseProblem);

    /// <summary>Where that segment is now; null unless these members keep it.</summary>
    SegmentLink? Last { get; init; }

    /// <summary>A holder in the newest header that these members never had.</summary>
    HolderRecord? Stranger { get; init; }

    string? PhraseProblem
        => FindPhraseFault() is { } fault ? $"the phrase would not restore the account: {fault}" : null;

    MarketChoice? Market { get; init; }

    AccountFence? Fence { get; init; }

    public static RecoveryCipher CipherOf(NodePorts ports) => new(() => ports.Keys.Current, ports.RandomBytes.Invoke);

    public static async Task<RecoveryState> ReadAsync(StorageScope scope)
    {
        await scope.SyncAsync();
        var survey = await HeaderSurvey.TakeAsync(
            scope.Holders, CipherOf(scope.Ports), await scope.QueryAsync(static catalog => catalog.Holders));
        await scope.SyncAsync();
        var (keyEpoch, epoch) = (scope.Ports.Keys.Current.Epoch, scope.Ports.Genesis.AccountEpoch);
        // A thief can write headers under a replaced key, so those prove no newer state.
        if (keyEpoch > 0)
        {
            survey = await scope.QueryAsync(catalog => survey.Only(header
                => header.KeyEpoch == keyEpoch || (header.Epoch <= epoch && RecoveryPins.IsPinned(header, catalog))));
        }
        var newest = survey.Newest;
        var state = await scope.QueryAsync((catalog, atoms)
            => new RecoveryState(scope.Ports, survey, catalog.Code, catalog.Pins)
            {
                Market = catalog.Market,
                Fence = catalog.Fence,
                Last = newest is not null && RecoveryPins.IsPinned(newest, catalog)
                    ? newest.Last.Locate(catalog) : null,
                Stranger = newest?.Epoch != epoch || newest.KeyEpoch < keyEpoch ? null
                    : newest.Holders.FirstOrDefault(holder => atoms.Find(StorageAtoms.HolderKey(holder.Key)) is null),
            });
        foreach (var some in (state.Last?.Stripes ?? []).Chunk(ProbedAtOnce))
        {
            var probes = some.Select(async stripe => await state.CountPiecesAsync(scope, stripe) >= stripe.K);
            if ((await Task.WhenAll(probes)).Contains(false))
                return state with { IsUnreadable = true };
        }
        return state;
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
        if (!force && Stranger is { } stranger)
        {
            return new(RecoveryFault.Conflict,
                $"the recovery point names holder {stranger.Name}, so it is newer than the members' data",
                "get it back with `quil account restore`, or replace it with `quil account backup --force`");
        }
        if (Code is not { } code || Survey.Answers.Count == 0)
        {
            return new(RecoveryFault.Conflict, "recovery points need holders and an erasure code",
                Market is null ? "run `quil storage add ADDRESS` for each holder, then `quil storage code K/N`"
                : Code is null ? "run `quil storage code K/N`" : "wait until the first deals are open");
        }
        return Shortfall(Survey.Reached, code, Holders);
    }

    public static RecoveryException? Shortfall(
        IEnumerable<HolderRecord> reached, ErasureCode code, IReadOnlyList<HolderRecord> holders)
    {
        var voters = RecoveryHeader.VotersOf(code, holders);
        var count = reached.Count(holder => voters.Any(voter => voter.Key == holder.Key));
        return RecoveryHeader.QuorumOf(code, voters.Count) is var quorum && count >= quorum ? null
            : new(RecoveryFault.Unavailable, $"a recovery point needs {quorum} holders, but reaches only {count}",
                "start the others, or remove lost ones with `quil storage rm`");
    }

    /// <param name="failure">Why this member's last attempt failed.</param>
    public AccountStatusView ToView(Bytes32 key, string? failure)
        => new(new Account(Ports.Genesis.FirstFilter, Ports.ClusterKey).Number, key, Epoch)
        {
            KeyEpoch = Ports.Keys.Current.Epoch,
            IsSuperseded = Survey.Epoch > Epoch || Fence is { IsSuperseded: true },
            RecoveryPoint = Survey.Newest?.Point,
            KeptPoints = [.. RecoveryPins.Kept(Pins).Select(number => new LastRecoveryPointView(
                number, Pins.Where(pin => pin.Number == number).Max(static pin => pin.Completed)!.Value))],
            Holders = Survey.Answers.Count,
            RestoreFrom = [.. Survey.Current.SelectMany(static holder => holder.Addresses.Take(1))],
            Market = Market?.ToView(key, Ports.Feed.Storage.Market),
            Problems = [.. Problems(failure)],
        };

    /// <summary>How many pieces of a stripe its holders serve.</summary>
    public async Task<int> CountPiecesAsync(StorageScope scope, Stripe stripe)
    {
        var served = await Task.WhenAll(stripe.Roots.Zip(stripe.Holders!, async (root, key)
            => Survey.Reached.FirstOrDefault(one => one.Key == key) is { } holder
                && await scope.Holders.HasAsync(holder, new PieceEntry(root, stripe.PieceLength))));
        return served.Count(static isServed => isServed);
    }

    /// <summary>Whether a quorum of the other holders has a header that does not count on this one.</summary>
    bool IsSpare(HolderRecord holder) => holder.State == HolderState.Draining && (Survey.Newest is { } header
        ? header.Voters.All(voter => voter.Key != holder.Key) && Survey.SilentVoters(header).Count < header.Quorum
            && Shortfall(Survey.Current, header.Code, header.Holders) is null
        : RecoveryPins.Kept(Pins) is []);

    /// <summary>Applies the conditions of a restore to what the holders answer now.</summary>
    string? FindPhraseFault()
    {
        const string Remedy = "start the missing holders, or replace them and run `quil account backup`";
        if (Obstacle() is { Fault: RecoveryFault.Conflict })
            return null;
        if (Survey.Newest is not { } header)
            return RecoveryPins.Kept(Pins) is [] ? null : $"no holder gives its recovery point; {Remedy}";
        var silent = Survey.SilentVoters(header);
        // Members that hold are lost with the account. Too many of them alone are another problem.
        var absent = silent.Union(header.Voters.Where(static voter => voter.Addresses.Count == 0)).ToList();
        if (silent.Count > 0 && absent.Count >= header.Quorum)
            return $"{string.Join(", ", absent.Select(static one => one.Name))} would give no recovery point; {Remedy}";
        return IsUnreadable ? $"{header} has too few pieces; {Remedy}" : null;
    }

    IEnumerable<string> Problems(string? failure)
    {
        if (Obstacle() is { } obstacle)
            yield return $"{obstacle.Message}; {obstacle.Hint}";
        else if (failure is not null)
            yield return $"the last attempt to make a recovery point failed: {failure}";
        else if (Survey.Newest is null)
            yield return "there is no recovery point yet; `quil account backup` makes one now";
        if (PhraseProblem is { } problem)
            yield return problem;
        else if (Obstacle() is null && Survey.Newest?.Epoch == Epoch && !Survey.Newest.Names(Holders))
            yield return "the recovery point does not name the present holders yet; `quil account backup` renews it";
        if (Ports.Feed.Storage.UnreadableStripes is > 0 and var unreadable)
            yield return $"a restore would lack {unreadable} unreadable stripes; see `quil storage check`";
        var members = Survey.Answers.Count(static one => one.Holder.Addresses.Count == 0);
        if (members > Code?.Parity)
        {
            yield return $"{members} holders are members, which is more than {Code} can lose, so the phrase may not "
                + "restore the account without them; add other holders and drain these";
        }
        if (Survey.Newest?.Point.OmittedObjects is > 0 and var omitted)
            yield return $"objects that the recovery point lacks because they were not on holders: {omitted}; "
                + "overwritten ones have an earlier version; see `quil storage status`";
    }
}

using Akka.Actor;
using QuilActors.Actors.Keys;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Hypergraph;
using QuilActors.Protocols.Keys;
using QuilActors.Protocols.Services;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;

namespace QuilActors.Actors.Stripes;

/// <summary>Restores an account into the journal of a new member. It reads everything before it raises the account
/// epoch, so a restore that cannot succeed leaves the old members in charge. It deletes nothing on holders, and can be
/// repeated after a failure at any step.</summary>
/// <param name="clientOf">Makes a client with the credentials of an account epoch.</param>
sealed class AccountRestore(
    ActorSystem system, RestoreRequest request, KeyRing keys, NodeIdentity member, Func<uint, HolderClient> clientOf,
    Entropy random)
{
    readonly RecoveryCipher _cipher = new(() => keys, random);

    /// <summary>Holders serve reads at any account epoch, and the lowest one supersedes nobody.</summary>
    readonly HolderClient _reading = clientOf(0);

    /// <summary>The keys of the new member.</summary>
    public KeyRing Keys { get; } = keys.Epoch == 0 ? keys : keys.Admit(member.PublicKey, random);

    /// <summary>Reads the chosen recovery point without changing anything.</summary>
    public async Task<RestoreReport> CheckAsync() => (await ReadAsync(await DiscoverAsync(), null)).Report;

    /// <summary>The recovery points that the holders keep, newest first.</summary>
    public async Task<IReadOnlyList<RecoveryPointView>> ListPointsAsync()
    {
        var survey = await DiscoverAsync();
        return KeptOf(await survey.HistoryAsync(_reading, _cipher), await ListAsync(survey));
    }

    /// <param name="newJournal">Gives an empty journal, discarding any earlier one.</param>
    /// <exception cref="RecoveryException">The account cannot be restored now.</exception>
    public async Task<(RecoveryHeader Header, RestoreReport Report)> RunAsync(Func<Task<IJournal>> newJournal)
    {
        var survey = await DiscoverAsync();
        while (true)
        {
            var journal = await newJournal();
            var (header, report) = await ReadAsync(survey, journal);
            if (Keys.Epoch > 0)
                await KeyJournal.WriteAsync(journal, Keys.History);
            var fenced = await FenceAsync(survey);
            if (!fenced.HasNewerThan(survey.Newest!))
                return (header, report with { Epoch = fenced.Epoch });
            // The old members made another recovery point meanwhile, and may have released this one.
            survey = await DiscoverAsync(fenced);
        }
    }

    static RecoveryException NoHeader(HeaderSurvey survey) => survey.Reached.Any()
        ? new(RecoveryFault.NotFound, "the holder has no recovery point for this phrase",
            "name another holder with --holder, and check that the phrase is this account's")
        : survey.Answers.Any(static one => one.Failure?.Fault == HolderFault.Unauthorized)
        ? new(RecoveryFault.NotFound, "the words form a valid phrase, but not that of the account on this holder",
            "use the phrase of the right account, which after `quil account rotate` is the owner's, and compare every "
            + "word: one mistake in 256 passes the checksum")
        : new(RecoveryFault.Unavailable, "no holder answers: " + string.Join("; ", survey.Answers.Select(
            static one => $"{string.Join(' ', one.Holder.Addresses)}: {one.Failure?.Reason}")),
            "check that the holder runs and that its address is right, or name another with --holder");

    /// <summary>Asks the holders that the newest header names, until none of them has a newer one.</summary>
    async Task<HeaderSurvey> DiscoverAsync(HeaderSurvey? survey = null)
    {
        survey ??= await HeaderSurvey.TakeAsync(_reading, _cipher, request.Holders);
        RecoveryHeader header;
        do
        {
            header = survey.Newest ?? throw NoHeader(survey);
            survey = await HeaderSurvey.TakeAsync(_reading, _cipher, HoldersOf(header));
        }
        while (survey.HasNewerThan(header));
        var recorded = header.Holders.Select(static holder => holder.Key).ToHashSet();
        var (silent, voters) = (survey.SilentVoters(header).ConvertAll(static one => one.Name), header.Voters.Count);
        return request.Force || silent.Count < header.Quorum
            ? new([.. survey.Answers.Where(one => one.Failure is null || recorded.Contains(one.Holder.Key))], header)
            : throw new RecoveryException(RecoveryFault.Unavailable, $"{silent.Count} of {voters} holders gave "
                + $"no recovery point, so number {header.Point.Number} may not be the newest",
                RecoveryReader.HintFor(silent) + "; --force uses it anyway");
    }

    IEnumerable<HolderRecord> HoldersOf(RecoveryHeader header)
        => header.Holders.UnionBy(request.Holders, static holder => holder.Key)
            .Select(holder => holder with
            {
                Addresses = [.. request.Holders.Where(given => given.Key == holder.Key)
                    .SelectMany(static given => given.Addresses).Union(holder.Addresses)
                    .Take(HolderRecord.AddressesMax)],
            });

    /// <summary>The segments of a released recovery point are dropped at once.</summary>
    static List<RecoveryPointView> KeptOf(List<RecoveryHeader> history, HolderLists lists) => [.. history
        .Where((header, age) => age == 0 || header.Last.Stripes.All(lists.CanRead)).Select(static one => one.Point)];

    async Task<(RecoveryHeader Header, RestoreReport Report)> ReadAsync(HeaderSurvey survey, IJournal? journal)
    {
        var (history, lists) = (await survey.HistoryAsync(_reading, _cipher), await ListAsync(survey));
        var (kept, now) = (KeptOf(history, lists), Clock.Now(system));
        var header = history.Find(one => request.Point is null || one.Point.Number == request.Point)
            ?? throw new RecoveryException(RecoveryFault.NotFound,
                $"the holders keep no recovery point {request.Point}",
                $"choose --point {string.Join(" or ", kept.Select(static point => point.Number))}");
        var account = new Account(header.Genesis.FirstFilter, keys.KeyOf(0)) { Keys = new(keys) };
        var target = journal is null ? null : new RestoreJournal(
            journal, new RecoveryImport(header, account, new OpSigner(member.Seed), now, random), now);
        var segments = new SegmentReader(new StripeReader(system, _reading, keys.KeyOf(0)), _cipher,
            [.. survey.HoldersWhere(static _ => true)]);
        var reader = new RecoveryReader(segments, _reading, survey, header, lists);
        var report = await reader.ReadAsync(account.Number, target, request.Progress) with { KeptPoints = kept };
        return report.UnreadableStripes == 0 || request.Force ? (header, report) : throw new RecoveryException(
            RecoveryFault.Unavailable, $"{report.UnreadableStripes} of {report.Stripes} stripes have too few pieces",
            RecoveryReader.HintFor(report.MissingHolders) + "; --force restores the rest");
    }

    async Task<HolderLists> ListAsync(HeaderSurvey survey)
    {
        var lists = new HolderLists();
        var answers = await Task.WhenAll(survey.Reached.Select(async holder =>
        {
            // Old members that still run may change a list between its pages.
            var answer = await _reading.StatusAsync(holder);
            return answer.IsOk ? answer : await _reading.StatusAsync(holder);
        }));
        foreach (var (holder, answer) in survey.Reached.Zip(answers))
        {
            if (answer.IsOk)
                lists.Add(holder.Key, answer.Value.Deal.Pieces, answer.Value.Damaged);
        }
        return lists;
    }

    /// <summary>Raises the account epoch at the holders whose pieces were counted. The old members can then delete only
    /// at the others, until the new steward reaches those.</summary>
    async Task<HeaderSurvey> FenceAsync(HeaderSurvey survey)
    {
        var newest = await HeaderSurvey.TakeAsync(_reading, _cipher, survey.Reached);
        var epoch = Math.Max(request.EpochMin, Math.Max(survey.Epoch, newest.Epoch)) + 1;
        var fenced = await HeaderSurvey.TakeAsync(clientOf(epoch), _cipher, survey.Reached);
        if (fenced.Epoch > epoch
            || fenced.Answers.Any(one => one.Epoch == epoch && one.Credential!.Member != member.PublicKey))
        {
            throw new RecoveryException(RecoveryFault.Conflict, "another restore ran at the same time",
                "use its home if it succeeded; otherwise run one restore again");
        }
        var open = fenced.HoldersWhere(one => one.Epoch != epoch).Select(static holder => holder.Name).ToList();
        return open.Count == 0 || (request.Force && fenced.Epoch == epoch) ? fenced : throw new RecoveryException(
            RecoveryFault.Unavailable, $"{string.Join(", ", open)} did not confirm the new account epoch",
            "run the restore again, since the old members may already be superseded; --force skips such holders");
    }
}

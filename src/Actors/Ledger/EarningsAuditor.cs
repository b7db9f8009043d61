using System.Numerics;
using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Persistence;
using QuilActors.Actors.Contracts;
using QuilActors.Protocols.Admin;
using QuilActors.Protocols.Consensus;
using QuilActors.Protocols.Ledger;
using QuilActors.Protocols.Wire;
using QuilActors.Storage.Events;
using QuilActors.Storage.Plugins;

namespace QuilActors.Actors.Ledger;

/// <summary>The earnings audit: accounts for every unit that frames paid, using only the journals of the ledger and the
/// scores. The node may be running or stopped.</summary>
sealed class EarningsAuditor
{
    /// <summary>Frames that are held at a time.</summary>
    const ulong FramesAtOnce = 1_024;

    /// <summary>The epoch length where the journal does not record it.</summary>
    const int EpochFramesOnce = 16;

    const string LedgerStart = "ledger/";

    readonly EventStores _store;
    readonly IJournalCatalog _catalog;

    EarningsAuditor(EventStores store, IJournalCatalog catalog) => (_store, _catalog) = (store, catalog);

    /// <summary>Null if the system has no journal, or one that cannot list its streams.</summary>
    public static EarningsAuditor? Of(ActorSystem system)
        => system.Events() is { Journal: IJournalCatalog catalog } store ? new EarningsAuditor(store, catalog) : null;

    /// <summary>The accounts of the requested frames in order; empty before the first frame.</summary>
    /// <param name="nameOf">Name of a node by its address, else empty.</param>
    /// <param name="rejected">Proofs that were refused by a running node.</param>
    public async IAsyncEnumerable<FrameAccountView> ExplainAsync(
        AccountQuery query, Func<Bytes32, string> nameOf, IReadOnlyList<ProofRejected> rejected,
        [EnumeratorCancellation] CancellationToken cancel = default)
    {
        if (await StreamAsync() is not { } stream)
            yield break;
        var filter = stream[LedgerStart.Length..];
        var (head, final, epochFrames) = await NewestAsync(stream);
        var to = Math.Min(head, query.Epoch is { } epoch ? ((epoch + 1) * epochFrames) - 1 : query.To ?? head);
        var from = query.Epoch is { } one ? one * epochFrames : query.From ?? to - Math.Min(to, epochFrames - 1);
        for (from = Math.Max(1, from); from <= to; from += FramesAtOnce)
        {
            var last = Math.Min(to, from + FramesAtOnce - 1);
            var pages = new FrameAccountBuilder(from, last, final);
            await foreach (var stored in Ledger(stream).AroundAsync(from, last, cancel))
                pages.Add(stored);
            var missed = await MissedAsync($"scores/{filter}", from, last, cancel);
            foreach (var page in pages.All())
            {
                var faults = (missed.GetValueOrDefault(page.Emission.Selector) ?? []).Select(
                    proof => new ProofFaultView(
                        proof.Prover, nameOf(proof.Prover), proof.ShardId, $"{WorkMiss.NoProof}", IsRejected: false));
                // A proof for a frame is counted by the next one.
                var refused = rejected.Where(proof => proof.Frame + 1 == page.Emission.Frame).Select(
                    proof => new ProofFaultView(
                        proof.Prover, nameOf(proof.Prover), proof.ShardId, $"{proof.Reason}", IsRejected: true));
                yield return ViewOf(page, nameOf, query.Profiles) with { Faults = [.. faults, .. refused] };
            }
        }
    }

    /// <summary>What one prover earned up to the newest frame, frame by frame: at most an hour of a devnet.</summary>
    /// <param name="prover">Consensus address.</param>
    /// <param name="since">How far back from the newest frame the history reaches.</param>
    /// <param name="cancel">Cancels the read.</param>
    public async Task<IReadOnlyList<EarningEntryView>> HistoryAsync(
        Bytes32 prover, TimeSpan since, CancellationToken cancel = default)
    {
        var entries = new List<EarningEntryView>();
        if (await StreamAsync() is not { } stream)
            return entries;
        var head = (await NewestAsync(stream)).Head;
        var from = head - Math.Min(head, RewardLedger.HistoryMax - 1);
        await foreach (var frame in ExplainAsync(new AccountQuery(from, head, null, []), static _ => "", [], cancel))
        {
            var own = frame.Shares.FirstOrDefault(share => share.Prover == prover);
            entries.Add(new EarningEntryView
            {
                Frame = frame.Frame,
                Timestamp = frame.Timestamp,
                State = own?.State ?? frame.State,
                Units = own?.Units ?? 0,
                Score = own?.Score ?? 0,
                ScoreTotal = frame.ScoreTotal,
                EmissionUnits = frame.EmissionUnits,
                ProofsAccepted = own?.Proofs ?? 0,
                Reason = frame.Reason,
            });
        }
        return [.. entries.Where(entry => entry.Timestamp >= entries[^1].Timestamp - since)];
    }

    async Task<string?> StreamAsync()
        => await _catalog.Streams(LedgerStart, 1) is [{ Id: var stream }]
            && stream.StartsWith(LedgerStart, StringComparison.Ordinal) ? stream : null;

    FrameStream Ledger(string id) => new(_store, id, static stored => stored switch
    {
        FramePaid paid => paid.Emission.Frame,
        EmissionComputed emission => emission.Frame,
        RewardReverted reverted => reverted.Emission.Frame,
        _ => null,
    });

    /// <summary>Finds the head and the newest confirmation as the ledger's recovery does: from snapshot and
    /// events.</summary>
    async Task<(ulong Head, RewardsConfirmed Final, ulong EpochFrames)> NewestAsync(string id)
    {
        var (first, head, final, epochFrames) = (1L, 0UL, RewardsConfirmed.None, EpochFramesOnce);
        if (_store.Snapshots is { } snapshots
            && await snapshots.Load(id, SnapshotSelectionCriteria.Latest) is { } row
            && _store.Decode(row.Identifier, row.Manifest, row.Snapshot) is LedgerSnapshot snapshot)
            (first, head, final) = (row.SequenceNumber + 1, snapshot.Newest?.Frame ?? 0, snapshot.Confirmed);
        await foreach (var stored in _store.Journal!.Replay(id, first, long.MaxValue, long.MaxValue))
        {
            switch (_store.Decode(stored.Identifier, stored.Manifest, stored.Message))
            {
                case FramePaid paid: (head, epochFrames) = (paid.Emission.Frame, paid.EpochFrames); break;
                case EmissionComputed emission: head = emission.Frame; break;
                case RewardReverted reverted: head = reverted.Emission.Frame - 1; break;
                case LedgerBegun begun: head = begun.Newest.Frame; break;
                case RewardsConfirmed confirmed: final = confirmed; break;
                default: break;
            }
        }
        return (head, final, (ulong)epochFrames);
    }

    async Task<Dictionary<Bytes32, IReadOnlyList<(Bytes32 Prover, Bytes32 ShardId)>>> MissedAsync(
        string id, ulong from, ulong to, CancellationToken cancel)
    {
        var missed = new Dictionary<Bytes32, IReadOnlyList<(Bytes32, Bytes32)>>();
        var scores = new FrameStream(_store, id, static stored => stored switch
        {
            ScoresClosed closed => closed.Frame,
            ScoresUndone undone => undone.Closed.Frame,
            _ => null,
        });
        await foreach (var stored in scores.AroundAsync(from, to, cancel))
        {
            if (stored is ScoresClosed closed && closed.Frame >= from && closed.Frame <= to)
                missed[closed.Selector] = closed.Missed;
        }
        return missed;
    }

    static FrameAccountView ViewOf(
        FrameAccountEntry page, Func<Bytes32, string> nameOf, IReadOnlyList<RewardProfile> profiles)
    {
        var (emission, paid) = (page.Emission, page.Paid);
        var reward = emission.Reward;
        var ruled = reward.ScoreTotal == 0 ? 0 : paid is null ? reward.EmissionUnits : Emission.OfFrame(
            Emission.Basis(reward.EmissionDifficulty, reward.WorldStateBytes), paid.Work.Rings, paid.SlotMilliseconds);
        var shares = reward.ScoreTotal == 0 ? []
            : ScoreUnitReward.Share(ruled, [.. reward.Provers.Select(prover => (prover.Prover, prover.Score))]);
        return new FrameAccountView
        {
            Frame = emission.Frame,
            Selector = emission.Selector,
            Timestamp = Instant.FromUnixMilliseconds(emission.TimestampMs),
            State = page.State,
            Reason = page.Reason,
            BasisUnits = reward.BasisUnits,
            WorldStateBytes = reward.WorldStateBytes,
            SlotMilliseconds = paid?.SlotMilliseconds,
            Rings = paid?.Work.Rings,
            EmissionUnits = reward.EmissionUnits,
            RuleUnits = ruled,
            ScoreTotal = reward.ScoreTotal,
            Shares = [.. reward.Provers.Select((prover, i) =>
            {
                var floor = (UInt128)((BigInteger)prover.Score * ruled / reward.ScoreTotal);
                var isValidators = prover.Prover == ValidatorPool.Address;
                var isTickets = prover.Prover == LaunchShares.TicketsAddress;
                return new ShareView
                {
                    Prover = prover.Prover,
                    Name = isValidators ? ValidatorPool.Name : isTickets ? LaunchShares.TicketsName
                        : prover.Prover == DealPool.Address ? DealPool.Name : nameOf(prover.Prover),
                    Storage = isTickets ? 0 : prover.StorageScore,
                    Network = isValidators ? 0 : prover.MeshScore,
                    Votes = isValidators ? ValidatorPool.VoteScore(prover) : 0,
                    Leader = prover.LeaderScore,
                    Score = prover.Score,
                    FloorUnits = floor,
                    RemainderUnits = shares[i] - floor,
                    Units = prover.Units,
                    Proofs = (ulong)prover.Proofs,
                    State = page.StateOf(prover.Prover),
                };
            })],
            Profiles = [.. profiles.Select(profile => new ProfileView(profile.Name, paid is null ? null
                : [.. profile.Policy(reward.EmissionDifficulty).Reward(paid.Work).Provers
                    .Select(prover => new PaidView(prover.Prover, prover.Units))]))],
        };
    }
}

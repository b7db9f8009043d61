using QuilActors.Protocols.Ledger.Deals;
using QuilActors.Protocols.Stripes;
using QuilActors.Protocols.Wire;

namespace QuilActors.Actors.Stripes;

/// <summary>Polls and audits the holders.</summary>
sealed class HolderAuditor(IStewardPorts ports, HolderRoster roster, TransferBudget budget)
{
    const int AuditedChunks = 4, VerifiedPiecesMax = 16, RecheckedPiecesMax = 256;

    static readonly TimeSpan WholePieceInterval = TimeSpan.FromDays(1);

    readonly HolderCalls _calls = new(ports);
    Dictionary<HolderMonitor, Schedule> _schedules = [];

    /// <param name="listsAreStale">Ask every reachable holder for its list now.</param>
    /// <param name="auditsAll">Audit every holder now, and wait also for silent ones.</param>
    public Task PollAsync(bool listsAreStale, bool auditsAll)
    {
        var now = ports.Steady;
        _schedules = roster.All.ToDictionary(static holder => holder,
            holder => _schedules.GetValueOrDefault(holder) ?? new Schedule { Poll = now, Audit = now });
        return Task.WhenAll(roster.All.Select(async holder =>
        {
            var schedule = _schedules[holder];
            if (auditsAll)
                schedule.Audit = now;
            else if (holder.Failure is null
                ? !listsAreStale && now < schedule.Poll : !await IsBackAsync(holder, schedule))
                return;
            (schedule.Poll, schedule.Probe) = (now + ports.Tuning.PollInterval, null);
            var needsHeader = auditsAll || !holder.WasHeard || holder.Pieces.HasUnexplained;
            if (await _calls.RefreshAsync(holder) && await ReadSuspectsAsync(holder)
                && (!needsHeader || await _calls.ReadHeaderAsync(holder))
                && (now < schedule.Audit || await AuditAsync(holder, schedule, now)))
                holder.OnAnswered();
        }));
    }

    /// <summary>Continues reading all pieces of the holders that failed an audit.</summary>
    /// <returns>Whether there was work.</returns>
    public async Task<bool> VerifyAsync()
    {
        var holder = roster.All.Where(static one => one.IsReachable && one.Pieces.UnverifiedCount > 0)
            .MaxBy(static one => one.IsFaulty);
        if (holder is null || !budget.HasBytes)
            return false;
        Bytes32[] roots = [.. holder.Pieces.Unverified().Take(VerifiedPiecesMax).Select(static piece => piece.Root)];
        var pieces = holder.Pieces.EntriesOf(roots);
        budget.Spend(pieces.Sum(static piece => piece.Length));
        if (await _calls.ReadAsync(holder, pieces))
            holder.Pieces.OnVerified(roots.Length);
        return true;
    }

    /// <summary>Probes a silent holder in the background, so that its timeouts do not delay the rounds.</summary>
    async Task<bool> IsBackAsync(HolderMonitor holder, Schedule schedule)
    {
        if (schedule.Probe is null && ports.Steady >= schedule.Poll)
            (schedule.Probe, schedule.Poll) = (_calls.AskStatusAsync(holder), ports.Steady + ports.Tuning.PollInterval);
        if (schedule.Probe is not { IsCompleted: true } probe)
            return false;
        schedule.Probe = null;
        if ((await probe).Failure is not { } failure)
            return true;
        holder.OnSilent(failure.Reason);
        return false;
    }

    Task<bool> ReadSuspectsAsync(HolderMonitor holder)
    {
        var suspects = holder.Pieces.EntriesOf(holder.Pieces.Suspects);
        holder.Pieces.Suspects.Clear();
        return _calls.ReadAsync(holder, suspects);
    }

    async Task<bool> AuditAsync(HolderMonitor holder, Schedule schedule, Instant now)
    {
        var list = holder.Pieces.Deal.Pieces;
        PieceEntry[] sample = [.. Enumerable.Range(0, (int)Math.Min(AuditedChunks, list.Chunks))
            .Select(_ => list.Locate(RandomBelow(list.Chunks)).Piece).Where(one => !holder.Pieces.IsDamaged(one.Root))];
        if (!await _calls.AuditAsync(holder, sample) || !await RecheckAsync(holder))
            return false;
        await RecheckReportedAsync(holder);
        // A holder could pass audits and still refuse reads.
        if (ports.Steady >= schedule.WholePiece && sample is [var piece, ..])
        {
            holder.Pieces.Suspect(piece.Root);
            schedule.WholePiece = ports.Steady + WholePieceInterval;
        }
        schedule.Audit = now + ports.Tuning.AuditInterval;
        return true;
    }

    /// <summary>Reads one failed piece again. If it is intact, as after a disk was remounted, all are read.</summary>
    async Task<bool> RecheckAsync(HolderMonitor holder)
    {
        if (holder.Pieces.Failed is not { Count: > 0 } failed)
            return true;
        var root = failed.ElementAt((int)RandomBelow(failed.Count));
        var isAnswered = await _calls.ReadAsync(holder, holder.Pieces.EntriesOf([root]));
        if (failed.Count > 0 && !failed.Contains(root))
            holder.Pieces.VerifyAll();
        return isAnswered;
    }

    /// <summary>An audit makes the holder withdraw its report of a piece that has become readable again.</summary>
    async Task RecheckReportedAsync(HolderMonitor holder)
    {
        if (holder.Pieces.Reported is not { Count: > 0 } reported)
            return;
        var roots = reported.Skip((int)RandomBelow(reported.Count)).Union(reported).Take(RecheckedPiecesMax);
        foreach (var piece in holder.Pieces.EntriesOf(roots))
        {
            if (await ports.Holders.AuditAsync(holder.Record, piece) is not null)
                return;
        }
    }

    long RandomBelow(long end) => (long)(ports.RandomId().Prefix % (ulong)end);

    sealed class Schedule
    {
        public Instant Poll { get; set; }

        public Instant Audit { get; set; }

        public Instant WholePiece { get; set; }

        public Task<HolderResult<HolderReport>>? Probe { get; set; }
    }
}

using System.Globalization;

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>Checks the history of one object, message group or lease. Each method describes the first violation, or
/// returns null. A history may contain unfinished operations.</summary>
static class HistoryChecks
{
    /// <summary>A regular register: a read returns a written value that no acknowledged write had replaced before the
    /// read started.</summary>
    public static string? Register(IReadOnlyList<Operation> history)
    {
        var writes = history.Of(OperationKind.Write).ToList();
        foreach (var read in history.Of(OperationKind.Read).Where(read => read.IsOk))
        {
            var newest = writes.Where(write => write.Precedes(read)).MaxBy(write => write.Start);
            var sources = writes.FindAll(write => write.Value == read.Value && write.MayAffect(read));
            if (sources.Count == 0 && read.Value != Operation.Absent)
                return $"{read} returned a value that was refused or never written";
            if (newest is not null && sources.TrueForAll(source => source.Precedes(newest)))
                return $"{read} missed {newest}";
        }
        return null;
    }

    /// <summary>Linearizability of a compare-and-swap register. Every write has a unique value and expects one that
    /// its client has read, so the writes form a tree. Those that took effect must be a single path in it, on which
    /// no operation falls behind an earlier one. This needs no search.</summary>
    /// <param name="history">The register starts as absent.</param>
    /// <param name="includeReads">If false, a read or conflict must still reflect every acknowledged write, but it
    /// may also reflect an unacknowledged one that later operations do not see.</param>
    public static string? CompareAndSwap(IReadOnlyList<Operation> history, bool includeReads)
    {
        var writes = history.Of(OperationKind.Write).ToDictionary(write => write.Value);
        var paths = new Dictionary<string, string[]> { [Operation.Absent] = [] };
        string[] PathOf(string value) => paths.TryGetValue(value, out var path) ? path
            : paths[value] = writes.TryGetValue(value, out var write) ? [.. PathOf(write.Expected!), value] : [value];
        bool Includes(Operation later, Operation earlier)
            => PathOf(later.Value).AsSpan().StartsWith(PathOf(earlier.Value));

        var done = history.Where(operation => operation.IsOk).ToList();
        var binding = done.Where(operation => includeReads || operation.Kind == OperationKind.Write)
            .OrderByDescending(operation => PathOf(operation.Value).Length).ToList();
        foreach (var operation in done)
        {
            if (operation.Value != Operation.Absent
                && writes.GetValueOrDefault(operation.Value)?.MayAffect(operation) != true)
                return $"{operation} returned a value that was refused or never written";
            if (binding.Find(other => other.Precedes(operation)) is { } newest && !Includes(operation, newest))
                return $"{operation} missed {newest}";
        }
        if (binding.Find(operation => !Includes(binding[0], operation)) is { } forked)
            return $"{forked} and {binding[0]} cannot both have happened";
        foreach (var conflict in history.Where(operation => operation.Result == OperationResult.Conflict))
        {
            var expected = conflict.Expected!;
            if (!includeReads && writes.GetValueOrDefault(expected)?.Precedes(conflict) == false)
                continue;
            var successor = includeReads && binding.Count > 0
                ? PathOf(binding[0].Value).ElementAtOrDefault(PathOf(expected).Length) : null;
            if (!writes.Values.Any(write => write.Expected == expected && write.MayAffect(conflict)
                && write.Value == (successor ?? write.Value)))
                return $"{conflict} was refused although nothing had replaced {expected}";
            if (includeReads && done.Find(later => later.Start > conflict.End && later.Value == expected) is { } stale)
                return $"{stale} missed the write that caused {conflict}";
        }
        return null;
    }

    /// <summary>One FIFO group, received one message at a time: a message is delivered only after all earlier ones
    /// were deleted, and never after its own deletion.</summary>
    public static string? Fifo(IReadOnlyList<Operation> history)
    {
        var sends = history.Of(OperationKind.Write).ToList();
        var deletes = history.Of(OperationKind.Remove).ToLookup(delete => delete.Value);
        foreach (var receive in history.Of(OperationKind.Read).Where(receive => receive.IsOk))
        {
            if (sends.Find(send => send.Value == receive.Value && send.MayAffect(receive)) is not { } own)
                return $"{receive} delivered a message that was refused or never sent";
            if (deletes[receive.Value].FirstOrDefault(delete => delete.Precedes(receive)) is { } deleted)
                return $"{receive} delivered a message after {deleted}";
            if (sends.Find(send => send.Precedes(own) && !deletes[send.Value].Any(delete => delete.MayAffect(receive)))
                is { } skipped)
                return $"{receive} overtook {skipped}, which is lost or out of order";
        }
        return null;
    }

    /// <summary>An acknowledged message that no client can have deleted; null if there is none.</summary>
    public static Operation? Undelivered(IReadOnlyList<Operation> history)
        => history.Of(OperationKind.Write).Where(send => send.IsOk).ExceptBy(
            history.Of(OperationKind.Remove).Where(delete => delete.IsOk || delete.Result == OperationResult.Unknown)
                .Select(delete => delete.Value), send => send.Value).FirstOrDefault();

    /// <summary>One lease, whose values are fencing tokens: they rise, and no two holders overlap.</summary>
    public static string? Lease(IReadOnlyList<Operation> history, TimeSpan duration)
    {
        var releases = history.Of(OperationKind.Remove).ToLookup(release => release.Value);
        var grants = history.Of(OperationKind.Write).Where(grant => grant.IsOk)
            .OrderBy(grant => long.Parse(grant.Value, CultureInfo.InvariantCulture)).ToList();
        foreach (var (index, higher) in grants.Index())
        {
            foreach (var lower in grants.Take(index))
            {
                if (lower.Value == higher.Value || higher.Precedes(lower))
                    return $"the token of {lower} is not above that of {higher}";
                if (higher.End < lower.Start + duration && !releases[lower.Value].Any(one => one.MayAffect(higher)))
                    return $"{higher} was granted while {lower} held the lease";
            }
        }
        return null;
    }

    static IEnumerable<Operation> Of(this IEnumerable<Operation> history, OperationKind kind)
        => history.Where(operation => operation.Kind == kind);
}

namespace QuilActors.TestKit.Sim.Durability;

/// <summary>The queue message of an addition: its token, and the total that it reached.</summary>
sealed record Addition(string Token, int Total);

/// <summary>Checks the history of one counter, whose writes each add one and have a unique token as their value. Each
/// method describes the first violation, or returns null.</summary>
static class CounterChecks
{
    /// <summary>The totals that clients saw are unique for writes, respect real time, and are not too high.</summary>
    public static string? Responses(IReadOnlyList<Operation> history)
    {
        var answered = history.Where(operation => operation.Total is not null).ToList();
        foreach (var one in answered)
        {
            var isWrite = one.Kind == OperationKind.Write;
            if (isWrite && answered.Find(other => other != one && (other.Kind, other.Total) == (one.Kind, one.Total))
                is { } twin)
                return $"{one} and {twin} reached the same total";
            if (answered.Find(other => other.Precedes(one) && other.Total + (isWrite ? 1 : 0) > one.Total)
                is { } missed)
                return $"{one} missed {missed}";
            if (one.Total > history.Count(other => other.Kind == OperationKind.Write && other.MayAffect(one)))
                return $"{one} exceeds the number of additions";
        }
        return null;
    }

    /// <summary>Each message belongs to its own addition, and agrees with the response to it.</summary>
    public static string? Messages(IReadOnlyList<Operation> history, IReadOnlyList<Addition> messages)
    {
        foreach (var (index, message) in messages.Index())
        {
            var write = history.FirstOrDefault(operation => operation.Value == message.Token);
            if (write is null or { Result: OperationResult.Aborted })
                return $"{message} was sent by an addition that failed";
            if (messages.Take(index).FirstOrDefault(one => one.Token == message.Token || one.Total == message.Total)
                is { } twin)
                return $"{message} repeats {twin}";
            if ((write.Total ?? message.Total) != message.Total)
                return $"{message} differs from {write}";
        }
        return null;
    }

    /// <summary>The second actor has received the totals in order, each once.</summary>
    public static string? Records(IReadOnlyList<int> records)
        => records.SequenceEqual(Enumerable.Range(1, records.Count)) ? null
            : $"its sends arrived as {string.Join(' ', records)}";

    /// <summary>What has not arrived yet. At the end there are the messages 1 to N, which include every acknowledged
    /// addition.</summary>
    public static string? Missing(
        IReadOnlyList<Operation> history, IReadOnlyList<Addition> messages, int total, int records)
    {
        if (history.Where(operation => operation is { Kind: OperationKind.Write, IsOk: true })
            .ExceptBy(messages.Select(message => message.Token), write => write.Value).FirstOrDefault() is { } lost)
            return $"has sent no message for {lost}";
        return records == total && messages.Select(one => one.Total).Order().SequenceEqual(Enumerable.Range(1, total))
            ? null : $"has the total {total}, but has sent {messages.Count} queue and {records} actor messages";
    }
}

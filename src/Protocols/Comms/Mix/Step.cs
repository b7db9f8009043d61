namespace QuilActors.Protocols.Comms.Mix;

/// <summary>The value that a phase of a batch yields. Phases are coroutines (iterators), so that the protocol reads
/// from top to bottom: each is resumed after every input, and ends when its work is done.</summary>
abstract record Step
{
    /// <summary>Reports progress, which restarts the timeout.</summary>
    public sealed record Enter(MixPhase Phase) : Step;

    /// <summary>Waits for all these members; the batch fails if one is gone, or on timeout.</summary>
    public sealed record Need(int[] Members) : Step;

    /// <summary>Waits for some of these members; the batch fails if all are gone, or on timeout.</summary>
    public sealed record NeedSome(int[] Members, MixAbort Otherwise) : Step;

    /// <summary>A grace period: <see cref="IsOver"/> is set this long after the last <see cref="Enter"/>.</summary>
    public sealed record Linger(TimeSpan Span) : Step
    {
        public bool IsOver { get; set; }
    }

    public sealed record Fail(MixAbort Reason) : Step;
}

/// <summary>The state shared by the phases of a batch once its roster is fixed.</summary>
sealed class BatchContext(MixEpoch epoch, Roster roster, BatchMessenger post)
{
    public MixEpoch Epoch => epoch;

    public MixRules Rules => epoch.Rules;

    public Roster Roster => roster;

    public BatchMessenger Post => post;

    public int[] Mixers => roster.Mixers;

    /// <summary>This node's index in the roster; negative if it is not in it.</summary>
    public int Place { get; } = Array.IndexOf(roster.Senders, post.Self);

    /// <summary>The number of field elements in one sender's slots.</summary>
    public int SeatElements => epoch.SlotsEach * Rules.SlotElements;

    /// <summary>Null once the messages of all these authors have arrived.</summary>
    public Step? Await(LetterKind kind, int[] authors, int layer = 0)
        => Array.FindAll(authors, author => post.Find(kind, author, layer) is null) is { Length: > 0 } late
            ? new Step.Need(late)
            : null;

    /// <summary>The body of a message that has arrived.</summary>
    public ReadOnlyMemory<byte> Body(LetterKind kind, int author) => post.Find(kind, author)!.Body;

    /// <summary>Blames them and ends the batch; null when there are none.</summary>
    public Step? Convict(IEnumerable<int> members, MixOffence offence)
    {
        Step? end = null;
        foreach (var member in members)
        {
            post.Blame(member, offence);
            end = new Step.Fail(MixAbort.Cheating);
        }
        return end;
    }
}

using QuilActors.Protocols.Wire;

namespace QuilActors.Protocols.Admin;

/// <summary>The journal of a node and a page of its streams: <c>GET /api/v1/journal</c>.</summary>
sealed record JournalView
{
    /// <summary>Streams in the order of their ids.</summary>
    public IReadOnlyList<StreamView> Items { get; init; } = [];

    /// <summary>The <c>after</c> of the next page; null after the last.</summary>
    public string? Next { get; init; }

    /// <summary>Actors that wait for a permit to recover.</summary>
    public int WaitingRecoveries { get; init; }

    /// <summary>Events that wait for the disk.</summary>
    public int WaitingEvents { get; init; }

    /// <summary>Payload bytes that wait for the disk.</summary>
    public long WaitingBytes { get; init; }

    /// <summary>Always empty: Akka.Persistence does not expose the state of its circuit breakers.</summary>
    public IReadOnlyList<BreakerView> Breakers { get; init; } = [];
}

/// <summary>The circuit breaker for one kind of store call.</summary>
/// <param name="Store">Class of the store.</param>
/// <param name="Kind"><c>writes</c> or <c>reads</c>.</param>
/// <param name="IsOpen">The store gets no such calls for now.</param>
/// <param name="Failures">Failures in a row.</param>
/// <param name="LastError">What the last failed call said; empty if none failed.</param>
sealed record BreakerView(string Store, string Kind, bool IsOpen, long Failures, string LastError);

/// <summary>One event stream.</summary>
sealed record StreamView
{
    /// <summary>The persistence id.</summary>
    public required string Id { get; init; }

    /// <summary>Events that can be replayed.</summary>
    public long Events { get; init; }

    /// <summary>The lowest number of them; 0 without events.</summary>
    public long First { get; init; }

    /// <summary>The highest number ever stored, also after deletion.</summary>
    public long Highest { get; init; }

    /// <summary>Payload bytes.</summary>
    public long Bytes { get; init; }

    /// <summary>When the last event was stored.</summary>
    public Instant At { get; init; }

    /// <summary>Path of the running actor that writes it; empty if none does.</summary>
    public string Actor { get; init; } = "";
}

/// <summary>A page of one stream: <c>GET /api/v1/journal/events</c>.</summary>
/// <param name="Items">In the order of their numbers.</param>
/// <param name="Next">The <c>from</c> of the next page; null after the last.</param>
sealed record JournalPageView(IReadOnlyList<JournalEventView> Items, long? Next);

/// <summary>One stored event.</summary>
/// <param name="Number">1, 2, 3 .. per stream.</param>
/// <param name="At">When it was stored.</param>
/// <param name="Manifest">Names the type of its payload.</param>
/// <param name="Bytes">The payload size.</param>
/// <param name="Writer">The incarnation of the actor that wrote it.</param>
/// <param name="Tags">The event's tags, if any.</param>
/// <param name="Text">The event in one line; secrets read <c>&lt;redacted&gt;</c>.</param>
sealed record JournalEventView(
    long Number, Instant At, string Manifest, int Bytes, string Writer, IReadOnlyList<string> Tags, string Text);

/// <summary>What the check of one stream found: a line of <c>GET /api/v1/journal/verify</c>.</summary>
/// <param name="Id">The persistence id; empty: the file itself.</param>
/// <param name="Events">Events that were read.</param>
/// <param name="Faults">What is wrong; none: the stream can be replayed.</param>
/// <param name="Gaps">Numbers that are missing between others: events that were refused when they were written.
/// </param>
sealed record JournalCheckView(string Id, long Events, IReadOnlyList<string> Faults, long Gaps);

/// <summary>What an actor's state was: <c>GET /api/v1/journal/replay</c>.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Number">The last event that was replayed.</param>
/// <param name="Snapshot">The number of the snapshot the replay began with; 0 for none.</param>
/// <param name="Events">Events that were replayed.</param>
/// <param name="Type">Class of the actor.</param>
/// <param name="Inspectable">Whether the actor exposes its state.</param>
/// <param name="State">The actor's state as named values.</param>
sealed record ReplayedStateView(
    string Id, long Number, long Snapshot, long Events, string Type, bool Inspectable,
    IReadOnlyList<NamedValue> State);

/// <summary>One event or snapshot as it leaves a journal and enters another: a line of
/// <c>GET /api/v1/journal/export</c> and of the body of <c>POST /api/v1/journal/import</c>.</summary>
sealed record JournalRecord
{
    /// <summary>The persistence id.</summary>
    public required string Id { get; init; }

    /// <summary>The sequence number of the event, or of the last event that a snapshot covers.</summary>
    public required long Number { get; init; }

    /// <summary>UTC, 100 ns ticks since 0001-01-01.</summary>
    public long Created { get; init; }

    /// <summary>Number of the payload's codec.</summary>
    public int Identifier { get; init; }

    /// <summary>Names the type of the payload.</summary>
    public string Manifest { get; init; } = "";

    /// <summary>The incarnation that wrote it; empty for a snapshot.</summary>
    public string Writer { get; init; } = "";

    public IReadOnlyList<string>? Tags { get; init; }

    public bool IsSnapshot { get; init; }

    /// <summary>Marks a record without payload that preserves an emptied stream's highest sequence number.</summary>
    public bool IsDeleted { get; init; }

    public required byte[] Payload { get; init; }
}

/// <summary>The answer of <c>POST /api/v1/journal/import</c>.</summary>
/// <param name="Events">Events that were stored.</param>
/// <param name="Snapshots">Snapshots that were stored.</param>
/// <param name="Known">Events and snapshots that were there already.</param>
sealed record ImportedView(long Events, long Snapshots, long Known);

/// <summary>A stored snapshot: an item of <c>GET /api/v1/snapshots</c>.</summary>
/// <param name="Id">The persistence id.</param>
/// <param name="Number">The last event contained in it.</param>
/// <param name="At">When it was made.</param>
/// <param name="Manifest">Names the type of the state.</param>
/// <param name="Bytes">The payload size.</param>
sealed record SnapshotView(string Id, long Number, Instant At, string Manifest, long Bytes);

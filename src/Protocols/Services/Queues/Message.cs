namespace QuilActors.Protocols.Services.Queues;

/// <summary>A queue message's delivery state: delayed, visible or in flight. Times are milliseconds since
/// 1970.</summary>
/// <param name="Sequence">Its position; increases across all queues.</param>
/// <param name="HiddenUntil">0 while it is visible.</param>
/// <param name="Source">For a dead letter, the queue that it came from.</param>
sealed record Message(
    long Sequence, string Id, long Sent, string? Group, long HiddenUntil = 0, int Receives = 0, long FirstReceived = 0,
    long Received = 0, string? Source = null)
{
    /// <summary>The receives that an app's poller gave back, which do not count as attempts.</summary>
    public int Returns { get; init; }

    /// <summary>It was part of a batch that failed, so an app gets it in a call of its own.</summary>
    public bool IsIsolated { get; init; }

    /// <summary>The sender whose quota it counts against; null for none. See <see cref="SenderUsage"/>.</summary>
    public string? ChargedTo { get; init; }

    internal int Attempts => Receives - Returns;

    internal bool IsInFlight => HiddenUntil > 0 && Receives > 0;
}

namespace QuilActors.Protocols.Services.Queues;

/// <summary>What put a message into an app's event queue, and how it is delivered. Clients cannot set it.</summary>
/// <param name="Source">One of the constants.</param>
/// <param name="Qualifier">The Lambda version or alias that handles it; null for the live version.</param>
/// <param name="BatchSize">The most messages in a call that has this one.</param>
/// <param name="Subject">The topic or the schedule expression.</param>
sealed record EventOrigin(string Source, string? Qualifier = null, int BatchSize = 1, string? Subject = null)
{
    public const string Bucket = "bucket", Topic = "topic", Schedule = "schedule", Invocation = "invocation";

    /// <summary>Where it is posted, if its trigger is that of a process app.</summary>
    public string? Path { get; init; }
}

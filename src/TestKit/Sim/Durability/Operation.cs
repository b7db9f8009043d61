namespace QuilActors.TestKit.Sim.Durability;

enum OperationKind
{
    /// <summary>Stores or deletes an object, sends a message or acquires a lease.</summary>
    Write,

    /// <summary>Reads an object or receives a message.</summary>
    Read,

    /// <summary>Deletes a message or releases a lease.</summary>
    Remove,
}

enum OperationResult
{
    /// <summary>In progress, timed out or failed: it may take effect at any time after its start, or never.</summary>
    Unknown,

    Ok,

    /// <summary>Its condition was false, so it has no effect.</summary>
    Conflict,

    /// <summary>It has no effect, and tells nothing about the state.</summary>
    Aborted,
}

/// <summary>One request in a history, as its client saw it. Times are those of the world.</summary>
sealed class Operation(OperationKind kind, string node, TimeSpan start)
{
    /// <summary>The value of an object that does not exist.</summary>
    public const string Absent = "(absent)";

    public OperationKind Kind => kind;

    public TimeSpan Start => start;

    public TimeSpan End { get; private set; } = TimeSpan.MaxValue;

    public OperationResult Result { get; private set; }

    /// <summary>What was written or read. Apart from <see cref="Absent"/>, no value is written twice.</summary>
    public string Value { get; set; } = "";

    /// <summary>The value that a conditional write replaces.</summary>
    public string? Expected { get; init; }

    /// <summary>The total with which a counter responded.</summary>
    public int? Total { get; set; }

    /// <summary>The error, for reports.</summary>
    public string? Remark { get; set; }

    public bool IsOk => Result == OperationResult.Ok;

    public void Finish(OperationResult result, TimeSpan at) => (Result, End) = (result, at);

    /// <inheritdoc cref="Cluster.RollBack"/>
    public void RollBack(TimeSpan keptUntil, TimeSpan lostFrom)
    {
        if (End < keptUntil || Result == OperationResult.Aborted)
            return;
        Remark = $"{Result} before a rollback";
        Result = Kind == OperationKind.Read || Start > lostFrom ? OperationResult.Aborted : OperationResult.Unknown;
    }

    /// <summary>Whether it was acknowledged before the other one started.</summary>
    public bool Precedes(Operation other) => IsOk && End < other.Start;

    /// <summary>Whether it can have taken effect by the end of the other one.</summary>
    public bool MayAffect(Operation other) => (IsOk || Result == OperationResult.Unknown) && Start <= other.End;

    public override string ToString()
        => $"[{Format(Start)}-{(End == TimeSpan.MaxValue ? "" : Format(End))} {node} {Kind} {Value}"
            + $"{(Expected is null ? "" : $" if {Expected}")}: {Result}{(Remark is null ? "" : $", {Remark}")}]";

    static string Format(TimeSpan time) => $"{(int)time.TotalMinutes:00}:{time:ss\\.fff}";
}

using QuilActors.Actors.Contracts;

namespace QuilActors.Actors.Shards;

/// <summary>How a write with a time limit ended.</summary>
abstract record WriteStatus
{
    /// <summary>A majority has journalled all ops.</summary>
    public sealed record Done : WriteStatus;

    /// <inheritdoc cref="WriteExpired"/>
    public sealed record Expired : WriteStatus;

    /// <inheritdoc cref="RangePassed"/>
    public sealed record OutOfRange(ulong Hlc) : WriteStatus;

    /// <summary>The ops may still take effect.</summary>
    public sealed record Failed(FilesFailed Reason) : WriteStatus;

    /// <summary>For a caller that set no limit, or has handled its case.</summary>
    public FilesFailed? ToFailure() => this switch
    {
        Done => null,
        Failed failed => failed.Reason,
        _ => throw new InvalidOperationException($"a write without that limit ended with {this}"),
    };
}

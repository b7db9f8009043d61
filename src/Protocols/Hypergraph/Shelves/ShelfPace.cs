namespace QuilActors.Protocols.Hypergraph.Shelves;

/// <summary>When atoms go from memory to the shelves, and how writes are slowed meanwhile. Large files take many
/// seconds to merge, and all that comes in that time stays in memory.</summary>
/// <param name="looseMax">So many bytes of ops go at once.</param>
public sealed class ShelfPace(long looseMax)
{
    /// <summary>So much more than goes at once may wait.</summary>
    public const long OverrunBytes = 32 << 20;

    /// <summary>For as many bytes as go to the shelves at once, when as many wait already.</summary>
    static readonly TimeSpan Brake = TimeSpan.FromSeconds(8);

    static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(1);

    long _loose;
    object? _work;

    public bool IsWriting => _work is not null;

    /// <summary>Enough waits for the next files.</summary>
    public bool IsFull => _loose >= looseMax;

    public bool IsDue => IsFull && !IsWriting;

    /// <summary>The disk is so far behind that pauses did not help.</summary>
    public bool IsOverrun => IsWriting && _loose >= looseMax + OverrunBytes;

    /// <summary>So many bytes of ops were applied or forgotten.</summary>
    public void Add(long bytes) => _loose += bytes;

    /// <summary>All that waits is being written.</summary>
    /// <param name="work">By which its end is known.</param>
    public void Begin(object work) => (_loose, _work) = (0, work);

    /// <returns>False for other work than that which was begun, as of an earlier life of the owner.</returns>
    public bool TryEnd(object work)
    {
        if (!ReferenceEquals(work, _work))
            return false;
        _work = null;
        return true;
    }

    /// <summary>How long the next write waits after one of so many bytes.</summary>
    public TimeSpan PauseAfter(long bytes) => !IsWriting || !IsFull ? TimeSpan.Zero
        : PauseMax * Math.Min(1, Brake / PauseMax * Math.Pow((double)_loose / looseMax, 2) * bytes / looseMax);
}
